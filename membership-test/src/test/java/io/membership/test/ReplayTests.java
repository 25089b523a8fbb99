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
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests replay protection with AES-GCM: a process accepts every message that was sent to
 * it, and no message that was sent to an earlier process.
 */
class ReplayTests {

	private static final Encryption ENCRYPTION = Encryption.of(MembershipCipher.AES_256_GCM,
			EncryptionKey.ofBytes(new byte[EncryptionKey.LENGTH]));

	private static final Duration SECOND = Duration.ofSeconds(1);

	private static final Duration FORGOTTEN = Duration.ofSeconds(70);

	private static final int RECORDED = 2;

	private final List<Runnable> recording = new ArrayList<>();

	private final List<String> heard = new ArrayList<>();

	@ParameterizedTest
	@CsvSource({ "0, false", "5, false", "3000, false", "0, true", "3000, true" })
	void recordedPacketsAreIgnoredAfterARestart(int millis, boolean all) {
		SimulatedMesh mesh = mesh(3);
		mesh.publish(1, "old", null).run(SECOND);
		List<Runnable> recorded = List.copyOf(this.recording);
		mesh.run(FORGOTTEN);
		if (all) {
			mesh.crash(1).restart(1).crash(3).restart(3);
		}
		mesh.crash(RECORDED).restart(RECORDED).run(Duration.ofMillis(millis));
		recorded.forEach(Runnable::run);
		mesh.runUntil(allSeeAll()).within(Duration.ofSeconds(10));
		mesh.run(Duration.ofMillis(5));
		mesh.publish(1, "new", null).run(Duration.ofSeconds(5));
		assertThat(this.heard).as("%s", mesh).containsExactlyInAnyOrder("2 old", "3 old", "2 new", "3 new");
	}

	@Test
	void packetsDelayedForALongTimeAreIgnored() {
		SimulatedMesh mesh = mesh(3);
		mesh.network().isolate(List.of(RECORDED));
		this.recording.clear();
		mesh.publish(1, "old", null).run(SECOND);
		List<Runnable> recorded = List.copyOf(this.recording);
		mesh.run(FORGOTTEN);
		mesh.network().heal();
		assertThat(recorded).isNotEmpty();
		recorded.forEach(Runnable::run);
		mesh.run(Duration.ofSeconds(10));
		assertThat(this.heard).as("%s", mesh).containsExactly("3 old");
	}

	@Test
	void replayedSelfPingsAreNotMistakenForADuplicateUri() {
		SimulatedMesh mesh = mesh(3);
		for (int i = 0; i < 10; i++) {
			mesh.call(RECORDED, (protocol) -> protocol.greet(mesh.uri(RECORDED))).run(SECOND);
		}
		List<Runnable> recorded = List.copyOf(this.recording);
		mesh.crash(RECORDED).restart(RECORDED).run(SECOND);
		recorded.forEach(Runnable::run);
		mesh.run(SECOND);
		List<Boolean> found = new ArrayList<>();
		mesh.call(RECORDED, (protocol) -> found.add(protocol.state().duplicateUri())).run(SECOND);
		assertThat(found).as("%s", mesh).containsExactly(false);
	}

	@ParameterizedTest
	@ValueSource(ints = { 2, 40 })
	void eventPublishedRightAfterStartupIsDelivered(int size) {
		SimulatedMesh mesh = mesh(size);
		mesh.crash(RECORDED).restart(RECORDED).run(Duration.ofMillis(5));
		mesh.publish(1, "to it", null).publish(RECORDED, "from it", null).run(SECOND);
		assertThat(this.heard).as("%s", mesh).doesNotHaveDuplicates().hasSize(2 * (size - 1));
	}

	@Test
	void eventOfAShortLivedMemberIsDelivered() {
		SimulatedMesh mesh = mesh(5);
		mesh.leave(RECORDED).run(SECOND);
		mesh.restart(RECORDED).run(Duration.ofMillis(20));
		mesh.publish(RECORDED, "event", null).leave(RECORDED).run(SECOND);
		assertThat(this.heard).as("%s", mesh).doesNotHaveDuplicates().hasSize(4);
	}

	@ParameterizedTest
	@ValueSource(ints = { -1, 1 })
	void clocksNeedNotAgree(int days) {
		SimulatedMesh mesh = mesh(2);
		mesh.clock(1).setOffset(Duration.ofDays(days));
		mesh.publish(1, "first", null).run(FORGOTTEN);
		mesh.publish(1, "last", null).leave(1).run(SECOND);
		assertThat(this.heard).as("%s", mesh).containsExactly("2 first", "2 last");
	}

	private SimulatedMesh mesh(int size) {
		SimulatedMesh mesh = SimulatedMesh.builder()
			.size(size)
			.seed(28)
			.options(MembershipOptions.DEFAULTS)
			.encryption(ENCRYPTION)
			.build()
			.allow(Invariant.NO_FALSE_DEATHS);
		mesh.hear((hearer, event) -> this.heard.add(hearer + " " + event.name()));
		mesh.wiretap((from, to, datagram) -> {
			if (to == RECORDED) {
				this.recording.add(() -> mesh.inject(from, to, datagram));
			}
		});
		mesh.startAll().run(Duration.ofSeconds(3));
		return mesh;
	}

}
