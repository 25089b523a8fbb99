package io.membership.swim;

import java.time.Duration;
import java.util.function.Predicate;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.message.Rumor;

import static io.membership.swim.Samples.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests how {@link Gone} tracks the time since each member died or left.
 */
class GoneTests {

	/** A start value that makes the clock overflow during the tests. */
	private static final long BEGIN = Long.MAX_VALUE - 5;

	private static final Duration TIME = Duration.ofNanos(80);

	private long now = BEGIN;

	private final Gone gone = new Gone(() -> this.now);

	@Test
	void memberExpiresAfterTheRetentionTime() {
		at(0).believed(dead(2), true);
		assertThat(at(79).over(TIME)).extracting(Rumor::uri).isEmpty();
		assertThat(at(80).over(TIME)).extracting(Rumor::uri).containsExactly(uri(2));
	}

	@Test
	void earliestDepartureComesFirst() {
		at(0).believed(dead(2), true);
		at(1).believed(dead(3), true);
		at(2).believed(dead(4), true);
		assertThat(at(81).over(TIME)).extracting(Rumor::uri).containsExactly(uri(2), uri(3));
	}

	@Test
	void membersNeverSeenAliveComeFirst() {
		at(0).believed(dead(2), true);
		at(1).believed(dead(3), false);
		at(2).believed(dead(4), false);
		assertThat(longest((uri) -> true)).isEqualTo(uri(3));
		assertThat(longest((uri) -> !uri.equals(uri(3)))).isEqualTo(uri(4));
		assertThat(longest(uri(2)::equals)).isEqualTo(uri(2));
		assertThat(longest((uri) -> false)).isNull();
	}

	@Test
	void memberThatReturnsIsRemoved() {
		at(0).believed(dead(2), true);
		this.gone.believed(Samples.alive(2), true);
		assertThat(at(80).over(TIME)).extracting(Rumor::uri).isEmpty();
		assertThat(this.gone.size()).isZero();
	}

	@Test
	void updateRestartsTheRetentionTime() {
		at(0).believed(dead(2), true);
		at(1).believed(dead(3), true);
		at(40).believed(dead(2), true);
		assertThat(at(119).over(TIME)).extracting(Rumor::uri).containsExactly(uri(3));
		assertThat(at(120).over(TIME)).extracting(Rumor::uri).containsExactly(uri(3), uri(2));
	}

	@Test
	void signOfLifeRestartsTheRetentionTime() {
		at(0).believed(dead(2), true);
		at(40).prolong(uri(2));
		assertThat(at(119).over(TIME)).extracting(Rumor::uri).isEmpty();
	}

	@Test
	void signOfLifeOfAnUntrackedMemberIsIgnored() {
		at(0).prolong(uri(2));
		assertThat(this.gone.size()).isZero();
	}

	@Test
	void memberNeverSeenAliveExpiresAfterAnEighthOfTheTime() {
		at(0).believed(dead(2), false);
		assertThat(at(9).over(TIME)).extracting(Rumor::uri).isEmpty();
		assertThat(at(10).over(TIME)).extracting(Rumor::uri).containsExactly(uri(2));
	}

	@Test
	void updateKeepsTheShortRetentionOfAMemberNeverSeenAlive() {
		at(0).believed(dead(2), false);
		at(5).believed(dead(2), true);
		assertThat(at(14).over(TIME)).extracting(Rumor::uri).isEmpty();
		assertThat(at(15).over(TIME)).extracting(Rumor::uri).containsExactly(uri(2));
		assertThat(this.gone.size()).isEqualTo(1);
	}

	@Test
	void memberThatReturnsAndDepartsAgainGetsTheFullRetentionTime() {
		at(0).believed(dead(2), false);
		this.gone.believed(Samples.alive(2), true);
		at(0).believed(dead(2), true);
		assertThat(at(79).over(TIME)).extracting(Rumor::uri).isEmpty();
	}

	@Test
	void payloadIsNotRetained() {
		this.gone.believed(dead(2).withPayload(Samples.payload("k", "v")), true);
		assertThat(at(80).over(TIME)).containsExactly(dead(2));
	}

	private Gone at(long nanos) {
		this.now = BEGIN + nanos;
		return this.gone;
	}

	private @Nullable MemberUri longest(Predicate<MemberUri> condition) {
		return this.gone.members().map((trace) -> trace.last().uri()).filter(condition).findFirst().orElse(null);
	}

	private static Rumor dead(int number) {
		return Samples.rumor(uri(number), MemberStatus.DEAD, 1);
	}

}
