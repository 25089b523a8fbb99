package io.membership.spring.boot.autoconfigure.cache.internal.replication;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;

import io.membership.Evidence;
import io.membership.Member;
import io.membership.MemberPayloadChangedEvent;
import io.membership.MemberStatus;
import io.membership.MemberStatusChangedEvent;
import io.membership.MemberUri;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link EvictionSummaryPublisher}. */
class EvictionSummaryPublisherTests {

	private static final Map<String, Integer> REQUEST = Map.of("membership.summary-request", 1);

	private final ManualTime time = new ManualTime();

	private final RecordingNode node = new RecordingNode();

	private final EvictionHistories histories = new EvictionHistories(0);

	private final EvictionSummaryPublisher publisher = new EvictionSummaryPublisher(this.node.membership,
			this.histories, this.time.timer);

	@Test
	void suspicionCausesASummary() {
		know(1);
		this.publisher
			.onEvent(new MemberStatusChangedEvent(member(MemberStatus.SUSPECT), MemberStatus.ALIVE, evidence(false)));
		this.time.pass(800);
		assertThat(this.node.summaries()).hasSize(1);
	}

	@ParameterizedTest
	@CsvSource({ "ALIVE, 1", "DEAD, 1", "LEFT, 0" })
	void eachChangeOfAStatusButALeaveCausesASummary(MemberStatus status, int summaries) {
		know(1);
		this.publisher.onEvent(new MemberStatusChangedEvent(member(status), MemberStatus.SUSPECT, evidence(false)));
		this.time.pass(800);
		assertThat(this.node.summaries()).hasSize(summaries);
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void changeOfMetadataCausesASummaryOnlyAfterARestart(boolean isRestart) {
		know(1);
		this.publisher
			.onEvent(new MemberPayloadChangedEvent(member(MemberStatus.ALIVE), Map.of(), evidence(isRestart)));
		this.time.pass(800);
		assertThat(this.node.summaries()).hasSize(isRestart ? 1 : 0);
	}

	@Test
	void nameThatFitsInNoEventHoldsUpNoOtherReport() {
		this.node.fitsInPacket = (event) -> event.toString().length() < 1000;
		this.histories.settle(new EvictionReport("n".repeat(1000), 7, 1, 0), 0);
		this.histories.settle(new EvictionReport("prices", 7, 1, 100), 0);
		this.publisher.publishSoon();
		this.time.pass(800);
		assertThat(this.node.summaries()).map(EvictionReport::cache).containsExactly("prices");
	}

	@Test
	void instanceThatKnowsNoEvictionSetsNoTimer() {
		this.publisher.publishSoon();
		assertThat(this.time.hasTasks()).isFalse();
	}

	@Test
	void eachSummaryWaitsForARandomTimeBetween200And800Milliseconds() {
		know(1);
		Set<Long> delays = new TreeSet<>();
		for (int round = 1; round <= 20; round++) {
			long start = this.time.millis();
			this.publisher.publishSoon();
			this.publisher.publishSoon();
			this.node.beforePublishing = () -> delays.add(this.time.millis() - start);
			this.time.pass(1000);
			assertThat(this.node.events).hasSize(round);
		}
		assertThat(delays).hasSizeGreaterThan(10)
			.allMatch((delay) -> delay >= 200 && delay <= 800)
			.anyMatch((delay) -> delay > 500);
	}

	@Test
	void summaryOmitsWhatAnotherInstanceHasReportedSinceItWasLastNeeded() {
		know(2);
		this.publisher.publishSoon();
		this.histories.markReported(new EvictionReport("prices", 0, 1, 0), 50);
		this.time.pass(100);
		this.publisher.publishSoon();
		this.histories.markReported(new EvictionReport("prices", 1, 1, 0), 150);
		this.time.pass(800);
		assertThat(this.node.summaries()).map(EvictionReport::source).containsExactly(0L);
	}

	@Test
	void requestIsPublishedOnceAndWithoutASummary() {
		know(1);
		this.publisher.requestSoon();
		this.time.pass(800);
		this.publisher.publishNow();
		assertThat(this.node.events).isEqualTo(List.of(REQUEST));
		assertThat(this.time.hasTasks()).isFalse();
	}

	@ParameterizedTest
	@ValueSource(ints = { 0, 1 })
	void rejectedRequestAndSummaryAreRetriedUntilEachIsPublishedOnce(int allowedEvents) {
		know(1);
		this.node.allowedEvents = allowedEvents;
		this.publisher.requestSoon();
		this.publisher.publishSoon();
		this.time.pass(5000);
		this.node.allowedEvents = 10;
		this.time.pass(5000);
		assertThat(this.node.events).hasSize(2).startsWith(REQUEST);
		assertThat(this.node.summaries()).hasSize(1);
	}

	@Test
	void stoppedNodeEndsTheRetries() {
		know(1);
		this.node.isRunning = false;
		this.publisher.publishSoon();
		this.time.pass(800);
		assertThat(this.time.hasTasks()).isFalse();
	}

	@Test
	void largeSummaryIsPacedAndReportsEachSourceOnce() {
		know(600);
		this.publisher.publishSoon();
		this.time.pass(1);
		this.publisher.publishNow();
		assertThat(this.node.summaries()).hasSize(8 * 64);
		this.time.pass(5000);
		assertThat(this.node.summaries()).map(EvictionReport::source).hasSize(600).doesNotHaveDuplicates();
	}

	@ParameterizedTest
	@ValueSource(ints = { 1, 3 })
	void summaryThatExceedsAPacketIsSplit(int reportsPerPacket) {
		know(4);
		this.node.fitsInPacket = (
				event) -> EvictionReport.decode(event.get(EvictionReport.SUMMARY)).size() <= reportsPerPacket;
		this.publisher.publishSoon();
		this.time.pass(800);
		assertThat(this.node.summaries()).hasSize(4);
		assertThat(this.node.events).hasSize((reportsPerPacket == 1) ? 4 : 2);
	}

	private static Member member(MemberStatus status) {
		return new Member(MemberUri.parse("other:3301"), status, 1, Map.of(), Instant.EPOCH, null, null, null);
	}

	private static Evidence evidence(boolean isRestart) {
		return new Evidence(Evidence.Cause.RUMOR, null, 0, 0, 0, List.of(), List.of(), null, isRestart);
	}

	private void know(int sources) {
		LongStream.range(0, sources)
			.forEach((source) -> this.histories.settle(new EvictionReport("prices", source, 1, 0), 0));
	}

}
