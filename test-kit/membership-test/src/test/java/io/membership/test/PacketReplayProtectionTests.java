package io.membership.test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.membership.Encryption;
import io.membership.EncryptionKey;
import io.membership.MembershipCipher;
import io.membership.MembershipOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static io.membership.test.Conditions.allSeeAll;
import static io.membership.test.TestSeeds.vary;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests replay protection with AES-GCM: a process accepts every message that was sent to
 * it, and no message that was sent to an earlier process.
 */
class PacketReplayProtectionTests {

	private static final Encryption ENCRYPTION = Encryption.of(MembershipCipher.AES_256_GCM,
			EncryptionKey.ofBytes(new byte[EncryptionKey.LENGTH]));

	private static final Duration SECOND = Duration.ofSeconds(1);

	private static final Duration AFTER_RETENTION = Duration.ofSeconds(70);

	private static final int RECORDED = 2;

	private final List<Runnable> recording = new ArrayList<>();

	private final List<String> received = new ArrayList<>();

	@ParameterizedTest
	@CsvSource({ "0, false", "5, false", "3000, false", "0, true", "3000, true" })
	void recordedPacketsAreIgnoredAfterARestart(int millis, boolean all) {
		SimulatedMesh cluster = cluster(3);
		cluster.publish(1, "old", null).run(SECOND);
		List<Runnable> recorded = List.copyOf(this.recording);
		cluster.run(AFTER_RETENTION);
		if (all) {
			cluster.crash(1).restart(1).crash(3).restart(3);
		}
		cluster.crash(RECORDED).restart(RECORDED).run(Duration.ofMillis(millis));
		recorded.forEach(Runnable::run);
		cluster.runUntil(allSeeAll()).within(Duration.ofSeconds(10));
		cluster.run(Duration.ofMillis(5));
		cluster.publish(1, "new", null).run(Duration.ofSeconds(5));
		assertThat(this.received).as("%s", cluster).containsExactlyInAnyOrder("2 old", "3 old", "2 new", "3 new");
	}

	@Test
	void packetsDelayedForALongTimeAreIgnored() {
		SimulatedMesh cluster = cluster(3);
		cluster.network().isolate(List.of(RECORDED));
		this.recording.clear();
		cluster.publish(1, "old", null).run(SECOND);
		List<Runnable> recorded = List.copyOf(this.recording);
		cluster.run(AFTER_RETENTION);
		cluster.network().heal();
		assertThat(recorded).isNotEmpty();
		recorded.forEach(Runnable::run);
		cluster.run(Duration.ofSeconds(10));
		assertThat(this.received).as("%s", cluster).containsExactly("3 old");
	}

	@Test
	void replayedSelfPingsAreNotMistakenForADuplicateUri() {
		SimulatedMesh cluster = cluster(3);
		for (int i = 0; i < 10; i++) {
			cluster.call(RECORDED, (protocol) -> protocol.contact(cluster.uri(RECORDED))).run(SECOND);
		}
		List<Runnable> recorded = List.copyOf(this.recording);
		cluster.crash(RECORDED).restart(RECORDED).run(SECOND);
		recorded.forEach(Runnable::run);
		cluster.run(SECOND);
		List<Boolean> found = new ArrayList<>();
		cluster.call(RECORDED, (protocol) -> found.add(protocol.state().duplicateUri())).run(SECOND);
		assertThat(found).as("%s", cluster).containsExactly(false);
	}

	@ParameterizedTest
	@ValueSource(ints = { 2, 40 })
	void eventPublishedRightAfterStartupIsDelivered(int size) {
		SimulatedMesh cluster = cluster(size);
		cluster.crash(RECORDED).restart(RECORDED).run(Duration.ofMillis(5));
		cluster.publish(1, "to it", null).publish(RECORDED, "from it", null).run(SECOND);
		assertThat(this.received).as("%s", cluster).doesNotHaveDuplicates().hasSize(2 * (size - 1));
	}

	@Test
	void eventOfAShortLivedMemberIsDelivered() {
		SimulatedMesh cluster = cluster(5);
		cluster.leave(RECORDED).run(SECOND);
		cluster.restart(RECORDED).run(Duration.ofMillis(20));
		cluster.publish(RECORDED, "event", null).leave(RECORDED).run(SECOND);
		assertThat(this.received).as("%s", cluster).doesNotHaveDuplicates().hasSize(4);
	}

	@ParameterizedTest
	@ValueSource(ints = { -1, 1 })
	void clocksNeedNotAgree(int days) {
		SimulatedMesh cluster = cluster(2);
		cluster.clock(1).setOffset(Duration.ofDays(days));
		cluster.publish(1, "first", null).run(AFTER_RETENTION);
		cluster.publish(1, "last", null).leave(1).run(SECOND);
		assertThat(this.received).as("%s", cluster).containsExactly("2 first", "2 last");
	}

	private SimulatedMesh cluster(int size) {
		SimulatedMesh cluster = SimulatedMesh.builder()
			.size(size)
			.seed(vary(28))
			.options(MembershipOptions.DEFAULTS)
			.encryption(ENCRYPTION)
			.build()
			.allow(Invariant.NO_FALSE_DEATHS);
		cluster.hear((receiver, event) -> this.received.add(receiver + " " + event.name()));
		cluster.wiretap((from, to, packet) -> {
			if (to == RECORDED) {
				this.recording.add(() -> cluster.inject(from, to, packet));
			}
		});
		cluster.startAll().run(Duration.ofSeconds(3));
		return cluster;
	}

}
