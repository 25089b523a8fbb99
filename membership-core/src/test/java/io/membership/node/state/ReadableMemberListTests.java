package io.membership.node.state;

import java.time.Instant;
import java.util.List;
import java.util.Map;

import io.membership.Member;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.packet.Rumor;
import io.membership.packet.RumorExtensionFields;
import io.membership.swim.MemberSnapshots;
import io.membership.swim.state.MemberSnapshot;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests for {@link ReadableMemberList}.
 */
class ReadableMemberListTests {

	private static final MemberUri ME = MemberUri.of("me", 1);

	private static final MemberUri OTHER = MemberUri.of("other", 1);

	private final ReadableMemberList view = new ReadableMemberList(member(ME, 1), 1, () -> 0);

	@Test
	void initiallyContainsOnlyThisNode() {
		assertThat(this.view.snapshot()).containsOnlyKeys(ME);
	}

	@Test
	void returnsAStoredMember() {
		this.view.put(sighting(OTHER, 1));
		assertThat(this.view.get(OTHER)).isEqualTo(member(OTHER, 1));
		assertThat(this.view.contains(OTHER)).isTrue();
		assertThat(this.view.isAlive(OTHER)).isTrue();
	}

	@Test
	void returnsTheCurrentStateOfThisNode() {
		this.view.put(sighting(ME, 2));
		assertThat(this.view.self().incarnation()).isEqualTo(2);
	}

	@Test
	void storingAnotherMemberDoesNotChangeThisNode() {
		this.view.put(sighting(OTHER, 2));
		assertThat(this.view.self().uri()).isEqualTo(ME);
	}

	@Test
	void removedMemberIsAbsent() {
		this.view.put(sighting(OTHER, 1));
		this.view.remove(OTHER);
		assertThat(this.view.get(OTHER)).isNull();
		assertThat(this.view.contains(OTHER)).isFalse();
		assertThat(this.view.isAlive(OTHER)).isFalse();
	}

	@Test
	void aSnapshotDoesNotChange() {
		Map<MemberUri, Member> snapshot = this.view.snapshot();
		this.view.put(sighting(OTHER, 1));
		assertThat(snapshot).containsOnlyKeys(ME);
	}

	@Test
	void aSnapshotCannotBeChanged() {
		assertThatExceptionOfType(UnsupportedOperationException.class).isThrownBy(() -> this.view.snapshot().clear());
	}

	@Test
	void resetRemovesAllOtherMembers() {
		this.view.put(sighting(OTHER, 1));
		this.view.reset(member(ME, 3));
		assertThat(this.view.snapshot()).containsOnlyKeys(ME);
	}

	@Test
	void resetMayChangeTheUriOfThisNode() {
		this.view.reset(member(OTHER, 3));
		assertThat(this.view.snapshot().keySet()).containsExactly(this.view.self().uri());
	}

	@Test
	void aRenamedNodeIsFoundUnderItsNewUri() {
		this.view.renameSelf(OTHER);
		this.view.put(sighting(OTHER, 5));
		assertThat(this.view.self().incarnation()).isEqualTo(5);
	}

	@Test
	void oldUriOfARenamedNodeRemainsAMember() {
		this.view.put(sighting(ME, 2));
		this.view.renameSelf(OTHER);
		assertThat(this.view.get(ME)).isEqualTo(member(ME, 2));
		assertThat(this.view.snapshot()).containsOnlyKeys(ME, OTHER);
	}

	@Test
	void suspectIsAMemberButNotAlive() {
		this.view.put(MemberSnapshots.of(new Rumor(OTHER, MemberStatus.SUSPECT, 1, null, 0), 0));
		assertThat(this.view.contains(OTHER)).isTrue();
		assertThat(this.view.isAlive(OTHER)).isFalse();
	}

	@Test
	void thisNodeIsAMember() {
		assertThat(this.view.contains(ME)).isTrue();
		assertThat(this.view.isAlive(ME)).isTrue();
		assertThat(this.view.get(ME)).isSameAs(this.view.self());
	}

	@Test
	void returnsKeyFingerprintsOfMembersThatPublishThem() {
		RumorExtensionFields extensionFields = RumorExtensionFields.NONE.withKeys(List.of(0x1a2b3c4d, 0x55667788));
		this.view.put(sighting(ME, 1));
		this.view.put(MemberSnapshots.of(new Rumor(OTHER, MemberStatus.ALIVE, 1, null, 0, extensionFields), 0));
		assertThat(this.view.keyFingerprints()).isEqualTo(Map.of(OTHER, List.of("1a2b3c4d", "55667788")));
	}

	private static MemberSnapshot sighting(MemberUri uri, long incarnation) {
		return MemberSnapshots.of(new Rumor(uri, MemberStatus.ALIVE, incarnation, null, 0), 0);
	}

	private static Member member(MemberUri uri, long incarnation) {
		return new Member(uri, MemberStatus.ALIVE, incarnation, Map.of(), Instant.EPOCH, null, null, null);
	}

}
