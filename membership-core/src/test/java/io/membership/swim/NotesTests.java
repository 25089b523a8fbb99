package io.membership.swim;

import java.time.Duration;
import java.util.List;

import org.junit.jupiter.api.Test;

import io.membership.MembershipOptions;

import static io.membership.swim.Samples.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link Notes}, mainly the flag for a member whose packets cannot be
 * decrypted.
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
	void unreadableFlagIsInitiallyClear() {
		assertThat(this.table.notes(uri(2)).isUnreadable(0, SECOND)).isFalse();
	}

	@Test
	void unreadableFlagExpires() {
		this.table.note(uri(2), (notes) -> notes.setUnreadableNanos(5L));
		assertThat(this.table.notes(uri(2)).isUnreadable(5 + SECOND.toNanos(), SECOND)).isTrue();
		assertThat(this.table.notes(uri(2)).isUnreadable(6 + SECOND.toNanos(), SECOND)).isFalse();
		assertThat(this.table.notes(uri(3)).isUnreadable(5, SECOND)).isFalse();
	}

	@Test
	void latestUnreadablePacketRestartsTheExpiry() {
		this.table.note(uri(2), (notes) -> notes.setUnreadableNanos(5L));
		this.table.note(uri(2), (notes) -> notes.setUnreadableNanos(10L));
		assertThat(this.table.notes(uri(2)).isUnreadable(10 + SECOND.toNanos(), SECOND)).isTrue();
	}

	@Test
	void removalClearsTheFlags() {
		this.table.note(uri(2), (notes) -> notes.setUnreadableNanos(5L));
		this.table.remove(uri(2), Samples.EVIDENCE);
		assertThat(this.table.notes(uri(2)).isUnreadable(5, SECOND)).isFalse();
	}

	@Test
	void nonMembersAndClearedFlagsUseNoStorage() {
		this.table.note(uri(3), (notes) -> notes.setStale(true));
		this.table.note(uri(2), (notes) -> notes.setStale(true));
		this.table.note(uri(2), (notes) -> notes.setStale(false));
		assertThat(List.of(this.table.notes(uri(2)), this.table.notes(uri(3)))).containsOnly(Notes.BLANK);
	}

}
