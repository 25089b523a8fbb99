package io.membership.swim;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import io.membership.EncryptionKey;
import io.membership.Evidence;
import io.membership.Evidence.Cause;
import io.membership.Member;
import io.membership.MemberStatus;
import io.membership.message.Message;
import io.membership.message.Rumor;
import io.membership.wire.Sealing;
import io.membership.wire.SealingContext;
import io.membership.wire.Senders;

import static io.membership.swim.Samples.EVIDENCE;
import static io.membership.swim.Samples.alive;
import static io.membership.swim.Samples.payload;
import static io.membership.swim.Samples.rumor;
import static io.membership.swim.Samples.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests how {@link Rumors} applies, gossips and refutes rumors (SWIM §4.2).
 */
class RumorsTests {

	private static final long MY_INCARNATION = 5;

	private final VirtualEnvironment environment = VirtualEnvironment.lonely();

	private final ProtocolFixture context = Unwired.context(this.environment, () -> VirtualMesh.BARELY_EXTENDED,
			uri(1));

	private final MemberTable table = this.context.table();

	private final Dissemination dissemination = this.context.newDissemination();

	private final Rumors rumors = this.context.newRumors(this.dissemination, this.context.newSelf(this.dissemination),
			Unwired.verifier(this.context, this.dissemination), this.context.newHearsay(this.dissemination, (uri) -> {
			}), Samples.admission(this.context, (uri, whenDone) -> {
			}));

	@BeforeEach
	void appear() {
		this.table.adopt(rumor(uri(1), MemberStatus.ALIVE, MY_INCARNATION, payload("me", true)), EVIDENCE);
		this.table.adopt(alive(2), EVIDENCE);
		this.table.adopt(alive(3), EVIDENCE);
	}

	@Nested
	class AboutOthers {

		@Test
		void updateIsGossipedUnchanged() {
			Rumor news = rumor(uri(2), MemberStatus.SUSPECT, 1, payload("k", "v")).withTimeToLive(17);
			hear(news);
			assertThat(pending(2)).isEqualTo(news);
		}

		@Test
		void updateWithoutPayloadIsGossipedWithoutPayload() {
			hear(rumor(uri(2), MemberStatus.ALIVE, 2, payload("k", "v")));
			hear(rumor(uri(2), MemberStatus.SUSPECT, 2));
			assertThat(pending(2).payload()).isNull();
		}

		@Test
		void duplicateRumorIsNotGossiped() {
			hear(alive(2).withTimeToLive(9));
			assertThat(pending(2)).isNull();
		}

		@Test
		void outdatedRumorDoesNotReplaceThePendingRumor() {
			Rumor news = rumor(uri(2), MemberStatus.ALIVE, 7).withTimeToLive(3);
			hear(news);
			hear(rumor(uri(2), MemberStatus.LEFT, 6).withTimeToLive(9));
			assertThat(pending(2)).isEqualTo(news);
		}

		@Test
		void withoutGossipARevivalKeepsItsTimeToLive() {
			hear(rumor(uri(2), MemberStatus.DEAD, 1));
			hear(rumor(uri(2), MemberStatus.ALIVE, 2).withTimeToLive(0));
			assertThat(pending(2).timeToLive()).isZero();
		}

		@Test
		void timeToLiveOfANewRumorIsTheClusterSize() {
			rumors().start(uri(2), MemberStatus.SUSPECT, 1, null, EVIDENCE);
			assertThat(pending(2).timeToLive()).isEqualTo(3);
		}

		@Test
		void timeToLiveDoesNotCountTheMemberBeingAdded() {
			rumors().start(uri(4), MemberStatus.ALIVE, 1, null, EVIDENCE);
			assertThat(pending(4).timeToLive()).isEqualTo(3);
		}

		@Test
		void incarnationIsCappedAtTheMaximum() {
			rumors().start(uri(2), MemberStatus.ALIVE, Rumor.MAX_INCARNATION + 1, null, EVIDENCE);
			assertThat(pending(2).incarnation()).isEqualTo(Rumor.MAX_INCARNATION);
		}

	}

	@Nested
	class AboutMyself {

		/**
		 * The process may have been restored from a snapshot, so other nodes would drop
		 * its packets as replays.
		 */
		@Test
		void refutationIsNotMistakenForAReplay() {
			environment().seal(Sealing.aes256Gcm(List.of(EncryptionKey.ofBytes(new byte[EncryptionKey.LENGTH])),
					new SealingContext("default", () -> uri(1), new Random(1), new Senders())));
			byte[] before = environment().codec().encode(new Message.Leave(uri(1), List.of()));
			hear(rumor(uri(1), MemberStatus.DEAD, MY_INCARNATION));
			byte[] after = environment().codec().encode(new Message.Leave(uri(1), List.of()));
			assertThat(Arrays.copyOfRange(after, 12, 22)).isNotEqualTo(Arrays.copyOfRange(before, 12, 22));
		}

		@ParameterizedTest
		@EnumSource(names = "ALIVE", mode = EnumSource.Mode.EXCLUDE)
		void rumorThatThisNodeIsNotAliveIsRefuted(MemberStatus status) {
			hear(rumor(uri(1), status, MY_INCARNATION));
			assertThat(beliefs()).containsExactly(MemberStatus.ALIVE, MY_INCARNATION + 1);
		}

		@ParameterizedTest
		@EnumSource(names = "ALIVE", mode = EnumSource.Mode.EXCLUDE)
		void refutationUsesTheRumorsIncarnationPlusOne(MemberStatus status) {
			hear(rumor(uri(1), status, 40));
			assertThat(beliefs()).containsExactly(MemberStatus.ALIVE, 41L);
		}

		@ParameterizedTest
		@EnumSource(names = "ALIVE", mode = EnumSource.Mode.EXCLUDE)
		void aRumorOfAnEarlierIncarnationIsIgnored(MemberStatus status) {
			hear(rumor(uri(1), status, MY_INCARNATION - 1));
			assertThat(beliefs()).containsExactly(MemberStatus.ALIVE, MY_INCARNATION);
		}

		@Test
		void aliveRumorWithAHigherIncarnationIsSuperseded() {
			hear(rumor(uri(1), MemberStatus.ALIVE, MY_INCARNATION + 1));
			assertThat(beliefs()).containsExactly(MemberStatus.ALIVE, MY_INCARNATION + 2);
		}

		@Test
		void aliveRumorWithTheCurrentIncarnationIsIgnored() {
			hear(rumor(uri(1), MemberStatus.ALIVE, MY_INCARNATION));
			assertThat(beliefs()).containsExactly(MemberStatus.ALIVE, MY_INCARNATION);
		}

		@Test
		void aliveRumorWithALowerIncarnationIsIgnored() {
			hear(rumor(uri(1), MemberStatus.ALIVE, MY_INCARNATION - 1));
			assertThat(beliefs()).containsExactly(MemberStatus.ALIVE, MY_INCARNATION);
		}

		@Test
		void ignoredRumorIsNotGossiped() {
			hear(rumor(uri(1), MemberStatus.ALIVE, MY_INCARNATION));
			assertThat(pending(1)).isNull();
		}

		@Test
		void aNodeThatSuspectsItselfRefutesTheSameRumorOfOthers() {
			rumors().start(uri(1), MemberStatus.SUSPECT, MY_INCARNATION, null, EVIDENCE);
			hear(rumor(uri(1), MemberStatus.SUSPECT, MY_INCARNATION));
			assertThat(beliefs()).containsExactly(MemberStatus.ALIVE, MY_INCARNATION + 1);
		}

		@Test
		void payloadOfARefutedRumorIsIgnored() {
			hear(rumor(uri(1), MemberStatus.DEAD, 9, payload("me", "somebody else")));
			assertThat(myself().payload()).isEqualTo(Map.of("me", true));
		}

		@Test
		void payloadOfASupersededRumorIsIgnored() {
			hear(rumor(uri(1), MemberStatus.ALIVE, 9, payload("me", "somebody else")));
			assertThat(myself().payload()).isEqualTo(Map.of("me", true));
		}

		/**
		 * A previous process at this URI may have ended with the same incarnation by
		 * chance.
		 */
		@Test
		void differentPayloadInTheCurrentIncarnationIsCorrected() {
			hear(rumor(uri(1), MemberStatus.ALIVE, MY_INCARNATION, payload("me", "my predecessor")));
			assertThat(beliefs()).containsExactly(MemberStatus.ALIVE, MY_INCARNATION + 1);
			assertThat(pending(1).payload()).isEqualTo(payload("me", true));
		}

		@Test
		void repeatedPayloadCorrectionsBackOff() {
			for (int second = 0; second < 600; second++) {
				hear(rumor(uri(1), MemberStatus.ALIVE, myself().incarnation(), payload("me", "misread")));
				RumorsTests.this.environment.time().advance(Duration.ofSeconds(1));
			}
			int pausesOf1To256Seconds = 9;
			assertThat(beliefs()).containsExactly(MemberStatus.ALIVE, MY_INCARNATION + 1 + pausesOf1To256Seconds);
		}

		@Test
		void refutationCarriesThePayloadAndTheClusterSizeAsTimeToLive() {
			hear(rumor(uri(1), MemberStatus.DEAD, MY_INCARNATION));
			assertThat(pending(1))
				.isEqualTo(new Rumor(uri(1), MemberStatus.ALIVE, MY_INCARNATION + 1, payload("me", true), 3));
		}

		@Test
		void refutationEvidenceNamesTheSenderOfTheRumor() {
			rumors().hear(rumor(uri(1), MemberStatus.DEAD, MY_INCARNATION), Evidence.reported(Cause.RUMOR, uri(3)));
			assertThat(RumorsTests.this.environment.events()).last()
				.extracting("evidence")
				.isEqualTo(Evidence.reported(Cause.REFUTED, uri(3)));
		}

		@Test
		void theLastRefutableRumorIsRefuted() {
			hear(rumor(uri(1), MemberStatus.DEAD, Rumor.MAX_INCARNATION - 1));
			assertThat(beliefs()).containsExactly(MemberStatus.ALIVE, Rumor.MAX_INCARNATION);
		}

		@ParameterizedTest
		@EnumSource
		void aRumorWithTheHighestIncarnationChangesNothing(MemberStatus status) {
			hear(rumor(uri(1), status, Rumor.MAX_INCARNATION));
			assertThat(beliefs()).containsExactly(MemberStatus.ALIVE, MY_INCARNATION);
		}

		private Object[] beliefs() {
			return new Object[] { myself().status(), myself().incarnation() };
		}

	}

	private void hear(Rumor rumor) {
		this.rumors.hear(rumor, Evidence.reported(Cause.RUMOR, uri(2)));
	}

	private VirtualEnvironment environment() {
		return this.environment;
	}

	private Rumors rumors() {
		return this.rumors;
	}

	private Rumor pending(int number) {
		Dissemination.Pending pending = this.dissemination.about(uri(number));
		return (pending != null) ? pending.rumor() : null;
	}

	private Member myself() {
		return this.environment.view().get(uri(1));
	}

}
