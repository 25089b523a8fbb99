package io.membership.ownership;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import io.membership.MemberUri;
import io.membership.swim.VirtualSwimCluster;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link IndirectPingWindow}. */
class IndirectPingWindowTests {

	private static final List<MemberUri> MEMBERS = IntStream.rangeClosed(1, 10)
		.mapToObj(VirtualSwimCluster::uri)
		.toList();

	private final List<MemberUri> pinged = new ArrayList<>();

	private final IndirectPingWindow window = new IndirectPingWindow(this.pinged::add);

	@Test
	void eachRoundStartsWithFourMembersThatWereNotPingedYet() {
		this.window.start(MEMBERS);
		assertThat(this.pinged).isEqualTo(MEMBERS.subList(0, 4));
		this.window.start(MEMBERS);
		assertThat(this.pinged).isEqualTo(MEMBERS.subList(0, 8));
	}

	@Test
	void nextBatchSkipsAMemberThatHasResponded() {
		this.window.start(MEMBERS);
		this.window.remove(MEMBERS.get(4));
		this.window.sendBatch();
		assertThat(this.pinged).hasSize(8).doesNotContain(MEMBERS.get(4));
	}

	@Test
	void canceledRoundSendsNothingMore() {
		this.window.start(MEMBERS);
		this.window.cancel();
		this.window.sendBatch();
		assertThat(this.pinged).hasSize(4);
	}

}
