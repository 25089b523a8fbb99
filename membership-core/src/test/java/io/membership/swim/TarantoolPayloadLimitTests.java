package io.membership.swim;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.packet.Message;
import io.membership.packet.Rumor;
import io.membership.swim.gossip.TarantoolPayloadLimit;
import io.membership.test.CapturedLog;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import static io.membership.MemberStatus.ALIVE;
import static io.membership.MemberStatus.LEFT;
import static io.membership.swim.SwimTestData.payload;
import static io.membership.swim.SwimTestData.payloadOfSize;
import static io.membership.swim.SwimTestData.rumor;
import static io.membership.swim.SwimTestData.uri;
import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link TarantoolPayloadLimit}. */
class TarantoolPayloadLimitTests {

	private static final Duration MOMENT = Duration.ofMillis(10);

	private static final MembershipOptions OPTIONS = MembershipOptions.builder()
		.protocolPeriod(Duration.ofMinutes(1))
		.antiEntropyPeriod(Duration.ofMinutes(10))
		.suspectTimeout(Duration.ofMinutes(10))
		.build();

	private final VirtualSwimCluster cluster = new VirtualSwimCluster(41);

	private final VirtualNode node = this.cluster.node(1, OPTIONS).begin();

	private final FakePeer tarantool = this.cluster.peer(2).answering();

	private final FakePeer java = this.cluster.peer(3).answering();

	@RegisterExtension
	final CapturedLog log = new CapturedLog(TarantoolPayloadLimit.class);

	@Test
	void aPayloadThatFitsBesideTheStateOfATarantoolNodeIsSent() {
		join(200, 1000);
		assertThat(subjectsWithPayload(this.tarantool)).contains(uri(1));
		assertThat(this.log.events()).isEmpty();
	}

	@Test
	void aLargerPayloadReachesOnlyJavaMembersEvenWithTheLeave() {
		join(300, 1100);
		this.tarantool.send(uri(1), new Message.SyncRequest(uri(2), List.of(), List.of()));
		this.cluster.advance(MOMENT);
		this.java.clearReceived();
		this.node.protocol().leave();
		this.cluster.advance(MOMENT);
		assertThat(subjectsWithPayload(this.tarantool)).isEmpty();
		assertThat(this.tarantool.last(Message.Leave.class).rumors()).extracting(Rumor::status).containsExactly(LEFT);
		assertThat(subjectsWithPayload(this.java)).contains(uri(1));
		assertThat(this.log.events()).singleElement().asString().contains("m2:3301", "membership.payload");
	}

	@Test
	void thePayloadOfAnotherJavaMemberMustFitBesideTheLargestTarantoolNode() {
		join(10, 10);
		Rumor member = SwimTestData.aliveJavaMember(5).withPayload(payloadOfSize(700));
		this.java.gossip(uri(1), member);
		this.java.gossip(uri(1), rumor(uri(4), ALIVE, 1, payloadOfSize(700)));
		this.cluster.advance(Duration.ofSeconds(5));
		this.node.parts().limiter().send(uri(2), new Message.Leave(uri(1), List.of(member)));
		this.cluster.advance(MOMENT);
		assertThat(this.tarantool.last(Message.Leave.class).rumors()).as("member 4 may be a Java member")
			.containsExactly(member);
		this.node.parts().table().updateMeasurements(uri(4), 0);
		this.node.parts().limiter().send(uri(2), new Message.Leave(uri(1), List.of(member)));
		this.cluster.advance(MOMENT);
		assertThat(this.tarantool.last(Message.Leave.class).rumors()).containsExactly(member.withoutPayload());
	}

	@Test
	void anUnknownSeedIsAssumedToBeACartridgeInstance() {
		this.node.protocol().setPayload(Map.of("p", "x".repeat(1200)));
		this.node.protocol().join(List.of(uri(2)), 0);
		this.cluster.advance(MOMENT);
		assertThat(this.tarantool.received(Message.Ping.class)).isNotEmpty();
		assertThat(subjectsWithPayload(this.tarantool)).isEmpty();
	}

	@Test
	void theEarlierPayloadThatATarantoolNodeRelaysIsIgnored() {
		join(300, 1100);
		Rumor large = SwimTestData.aliveJavaMember(5).withPayload(payloadOfSize(1100));
		this.java.gossip(uri(1), large);
		this.cluster.advance(MOMENT);
		long incarnation = this.node.myself().incarnation();
		this.tarantool.gossip(uri(1), rumor(uri(5), ALIVE, 2, payload("k", "old")),
				rumor(uri(1), ALIVE, incarnation, payload("k", "old")));
		this.cluster.advance(Duration.ofSeconds(1));
		assertThat(this.node.member(uri(5)).payload()).isEqualTo(large.content());
		assertThat(this.node.myself().incarnation()).isEqualTo(incarnation);
	}

	@Test
	void aPayloadThatATarantoolNodeRepeatsWithANewIncarnationIsStillReplaced() {
		join(300, 10);
		Rumor small = SwimTestData.aliveJavaMember(5).withPayload(payloadOfSize(10));
		this.java.gossip(uri(1), small);
		this.cluster.advance(MOMENT);
		for (int repetition = 0; repetition < 2; repetition++) {
			this.tarantool.gossip(uri(1), rumor(uri(5), ALIVE, 2, small.payload()));
			this.cluster.advance(MOMENT);
		}
		Rumor large = rumor(uri(5), ALIVE, 2, payloadOfSize(1100)).withBootId(small.bootId());

		this.java.gossip(uri(1), large);
		this.cluster.advance(MOMENT);

		assertThat(this.node.member(uri(5)).payload()).isEqualTo(large.content());
	}

	private void join(int tarantoolBytes, int ownBytes) {
		this.cluster.advance(MOMENT);
		this.tarantool.gossip(uri(1), rumor(uri(2), ALIVE, 1, payloadOfSize(tarantoolBytes)));
		this.java.gossip(uri(1), SwimTestData.aliveJavaMember(3));
		this.cluster.advance(Duration.ofSeconds(5));
		this.node.protocol().contact(uri(2));
		this.cluster.advance(MOMENT);
		this.tarantool.clearReceived();
		this.node.protocol().setPayload(Map.of("p", "x".repeat(ownBytes)));
		this.cluster.advance(Duration.ofSeconds(5));
	}

	private static List<MemberUri> subjectsWithPayload(FakePeer peer) {
		return peer.received()
			.stream()
			.flatMap((message) -> Stream.concat(message.rumors().stream(), message.entries().stream()))
			.filter((rumor) -> !rumor.content().isEmpty())
			.map(Rumor::uri)
			.toList();
	}

}
