package io.membership.swim;

import java.time.Duration;
import java.util.List;

import org.junit.jupiter.api.Test;

import io.membership.MembershipOptions;

import static io.membership.swim.Samples.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * What is rare about a member stands beside it: here, that it cannot be read.
 */
class NotesTests {

	private static final Duration SECOND = Duration.ofSeconds(1);

	private final MemberTable table = Unwired
		.context(VirtualEnvironment.lonely(), () -> MembershipOptions.DEFAULTS, uri(1))
		.table();

	NotesTests() {
		this.table.adopt(Samples.alive(2).withPayload(Samples.EMPTY), Samples.EVIDENCE);
	}

	@Test
	void nobodyIsAtFirst() {
		assertThat(this.table.notes(uri(2)).isUnreadable(0, SECOND)).isFalse();
	}

	@Test
	void isHeardForAWhile() {
		this.table.note(uri(2), (notes) -> notes.setUnreadableNanos(5L));
		assertThat(this.table.notes(uri(2)).isUnreadable(5 + SECOND.toNanos(), SECOND)).isTrue();
		assertThat(this.table.notes(uri(2)).isUnreadable(6 + SECOND.toNanos(), SECOND)).isFalse();
		assertThat(this.table.notes(uri(3)).isUnreadable(5, SECOND)).isFalse();
	}

	@Test
	void theLastTimeCounts() {
		this.table.note(uri(2), (notes) -> notes.setUnreadableNanos(5L));
		this.table.note(uri(2), (notes) -> notes.setUnreadableNanos(10L));
		assertThat(this.table.notes(uri(2)).isUnreadable(10 + SECOND.toNanos(), SECOND)).isTrue();
	}

	@Test
	void whoIsForgottenIsNotHeard() {
		this.table.note(uri(2), (notes) -> notes.setUnreadableNanos(5L));
		this.table.remove(uri(2), Samples.EVIDENCE);
		assertThat(this.table.notes(uri(2)).isUnreadable(5, SECOND)).isFalse();
	}

	@Test
	void strangersAndBlankNotesTakeNoRoom() {
		this.table.note(uri(3), (notes) -> notes.setStale(true));
		this.table.note(uri(2), (notes) -> notes.setStale(true));
		this.table.note(uri(2), (notes) -> notes.setStale(false));
		assertThat(List.of(this.table.notes(uri(2)), this.table.notes(uri(3)))).containsOnly(Notes.BLANK);
	}

}
