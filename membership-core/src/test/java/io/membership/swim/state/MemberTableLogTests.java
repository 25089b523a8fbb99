package io.membership.swim.state;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import io.membership.Evidence;
import io.membership.Evidence.Cause;
import io.membership.MemberStatus;
import io.membership.MembershipEvent;
import io.membership.node.MemberChangeLogger;
import io.membership.packet.RumorExtensionFields;
import io.membership.swim.SwimTestData;
import io.membership.swim.VirtualEnvironment;
import io.membership.test.CapturedLog;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import static io.membership.swim.SwimTestData.alive;
import static io.membership.swim.SwimTestData.payload;
import static io.membership.swim.SwimTestData.rumor;
import static io.membership.swim.SwimTestData.uri;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

/**
 * Tests the message and the structured fields that are logged when a member's status
 * changes.
 */
class MemberTableLogTests {

	private static final Evidence EVIDENCE = Evidence.reported(Cause.RUMOR, uri(3));

	private final VirtualEnvironment environment = VirtualEnvironment.isolated();

	private final MemberTable table = SwimTestData.fixture(this.environment).table();

	@RegisterExtension
	final CapturedLog log = new CapturedLog("io.membership.swim.MemberTable").atLevel(Level.INFO).onTestThread();

	private final MemberChangeLogger memberLog = new MemberChangeLogger(this.environment::nanoTime);

	private int written;

	@BeforeEach
	void addMembers() {
		this.table.apply(alive(1), EVIDENCE);
		this.table.apply(alive(2), EVIDENCE);
		this.written = this.environment.events().size();
		this.log.clear();
	}

	@Test
	void aChangeOfStatusHasFields() {
		this.table.apply(rumor(uri(2), MemberStatus.SUSPECT, 1), EVIDENCE);
		assertThat(line().getFormattedMessage()).isEqualTo(
				"member=" + uri(2) + " status=suspect was=alive incarnation=1 evidence=\"rumor from " + uri(3) + "\"");
		assertThat(fields()).containsExactly(entry("membership.uri", uri(2).toString()),
				entry("membership.status", "suspect"), entry("membership.incarnation", 1L),
				entry("membership.cause", "rumor"), entry("membership.evidence", "rumor from " + uri(3)),
				entry("membership.previous", "alive"));
	}

	@Test
	void serviceNameIsLoggedNextToTheAddress() {
		this.table.apply(rumor(uri(2), MemberStatus.ALIVE, 2, payload("discovery", Map.of("s", "orders"))), EVIDENCE);
		this.table.apply(rumor(uri(2), MemberStatus.SUSPECT, 2), EVIDENCE);
		assertThat(line().getFormattedMessage()).startsWith("member=" + uri(2) + " service=orders status=suspect");
		assertThat(fields()).containsEntry("membership.service", "orders");
	}

	@Test
	void serviceNameThatCouldForgeALogLineIsOmitted() {
		this.table.apply(rumor(uri(2), MemberStatus.ALIVE, 2, payload("discovery", Map.of("s", "a\nstatus=alive"))),
				EVIDENCE);
		this.table.apply(rumor(uri(2), MemberStatus.SUSPECT, 2), EVIDENCE);
		assertThat(line().getFormattedMessage()).startsWith("member=" + uri(2) + " status=suspect");
	}

	@Test
	void restartWithoutAStatusChangeIsLogged() {
		this.table.apply(rumor(uri(2), MemberStatus.ALIVE, 2).with(RumorExtensionFields.ofSelf(0, 7)), EVIDENCE);
		this.table.apply(rumor(uri(2), MemberStatus.ALIVE, 3).with(RumorExtensionFields.ofSelf(0, 8)), EVIDENCE);
		assertThat(line().getFormattedMessage())
			.isEqualTo("member=" + uri(2) + " restarted incarnation=3 evidence=\"restart notice from " + uri(3) + "\"");
		assertThat(fields()).containsEntry("membership.restarted", true).containsEntry("membership.status", "alive");
	}

	@Test
	void aRemovalHasFields() {
		this.table.remove(uri(2), EVIDENCE);
		assertThat(line().getFormattedMessage()).startsWith("member=" + uri(2) + " removed");
		assertThat(fields()).containsEntry("membership.removed", true).containsEntry("membership.status", "alive");
	}

	@Test
	void deathIsAWarningUnlessTheMemberWasNeverSeenAlive() {
		this.table.apply(rumor(uri(9), MemberStatus.DEAD, 1), EVIDENCE);
		this.table.apply(rumor(uri(2), MemberStatus.DEAD, 1), EVIDENCE);
		this.environment.time().advance(Duration.ofSeconds(10));
		written().logSummaries();
		assertThat(warnings()).singleElement().asString().startsWith("member=" + uri(2) + " status=dead was=alive");
	}

	@Test
	void lostZoneCausesTwoWarnings() {
		IntStream.range(100, 200).forEach((number) -> this.table.apply(alive(number), EVIDENCE));
		IntStream.range(100, 150)
			.forEach((number) -> this.table.apply(rumor(uri(number), MemberStatus.SUSPECT, 1), EVIDENCE));
		IntStream.range(100, 200)
			.forEach((number) -> this.table.apply(rumor(uri(number), MemberStatus.DEAD, 1), EVIDENCE));
		written();
		this.environment.time().advance(Duration.ofSeconds(10));
		written().logSummaries();
		assertThat(warnings()).hasSize(2)
			.last()
			.asString()
			.startsWith("99 more members status=dead was=live: [" + uri(101));
	}

	private List<String> warnings() {
		return lines().stream()
			.filter((line) -> line.getLevel() == Level.WARN)
			.map(ILoggingEvent::getFormattedMessage)
			.toList();
	}

	@Test
	void massJoinIsSummarized() {
		for (int number = 100; number < 1100; number++) {
			this.table.apply(alive(number), EVIDENCE);
		}
		assertThat(lines()).hasSize(10);
		this.environment.time().advance(Duration.ofSeconds(10));
		written().logSummaries();
		assertThat(lines()).hasSize(10 + 1);
		ILoggingEvent last = lines().get(10);
		assertThat(last.getFormattedMessage())
			.startsWith("990 more members status=alive was=unknown: [" + uri(110) + ", " + uri(111))
			.endsWith("] and 940 others");
		assertThat(fields(last)).containsExactly(entry("membership.members", 990), entry("membership.status", "alive"),
				entry("membership.previous", "unknown"));
	}

	@Test
	void suspicionDuringAMassJoinIsLoggedIndividually() {
		for (int number = 100; number < 200; number++) {
			this.table.apply(alive(number), EVIDENCE);
		}
		this.table.apply(rumor(uri(2), MemberStatus.SUSPECT, 1), EVIDENCE);
		assertThat(lines()).extracting(ILoggingEvent::getFormattedMessage)
			.last()
			.asString()
			.startsWith("member=" + uri(2) + " status=suspect was=alive");
	}

	@Test
	void gradualJoinsAreLoggedIndividually() {
		for (int number = 100; number < 150; number++) {
			this.environment.time().advance(Duration.ofSeconds(2));
			written().logSummaries();
			this.table.apply(alive(number), EVIDENCE);
		}
		assertThat(lines()).hasSize(50);
	}

	@Test
	void everyJoinIsLoggedAtDebugLevel() {
		this.log.logger().setLevel(Level.DEBUG);
		for (int number = 100; number < 150; number++) {
			this.table.apply(alive(number), EVIDENCE);
		}
		assertThat(lines()).hasSize(50);
	}

	@Test
	void closingFlushesPendingSummaries() {
		for (int number = 100; number < 150; number++) {
			this.table.apply(alive(number), EVIDENCE);
			this.table.remove(uri(number), EVIDENCE);
		}
		written().close();
		assertThat(lines()).extracting(ILoggingEvent::getFormattedMessage)
			.anyMatch((line) -> line.startsWith("40 more members status=alive was=unknown: "))
			.anyMatch((line) -> line.startsWith("40 more members removed: "))
			.hasSize(10 + 10 + 2);
	}

	private Map<String, Object> fields() {
		return fields(line());
	}

	private static Map<String, Object> fields(ILoggingEvent line) {
		Map<String, Object> fields = new LinkedHashMap<>();
		line.getKeyValuePairs().forEach((pair) -> fields.put(pair.key, pair.value));
		return fields;
	}

	private ILoggingEvent line() {
		assertThat(lines()).hasSize(1);
		return lines().get(0);
	}

	private List<ILoggingEvent> lines() {
		written();
		return this.log.events();
	}

	/** Passes the table's new events to the log, as a node does. */
	private MemberChangeLogger written() {
		List<MembershipEvent> events = this.environment.events();
		events.subList(this.written, events.size()).forEach(this.memberLog::log);
		this.written = events.size();
		return this.memberLog;
	}

}
