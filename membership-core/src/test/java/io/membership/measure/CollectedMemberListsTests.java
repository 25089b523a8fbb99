package io.membership.measure;

import java.util.Map;

import io.membership.MemberUri;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class CollectedMemberListsTests {

	private static final MemberUri A = MemberUri.of("a", 1);

	private static final MemberUri B = MemberUri.of("b", 1);

	private static final String BOTH = "a:1,alive,7,{};b:1,alive,8,{}";

	@Test
	void identicalListsOfAliveMembersHaveConverged() {
		assertThat(new CollectedMemberLists(Map.of(A, BOTH, B, BOTH)).hasConverged(2)).isTrue();
	}

	@Test
	void missingMemberListPreventsConvergence() {
		assertThat(new CollectedMemberLists(Map.of(A, BOTH)).hasConverged(2)).isFalse();
		assertThat(new CollectedMemberLists(Map.of(A, BOTH)).hasConverged(1)).isFalse();
	}

	@Test
	void differentIncarnationsPreventConvergence() {
		CollectedMemberLists views = new CollectedMemberLists(Map.of(A, BOTH, B, "a:1,alive,6,{};b:1,alive,8,{}"));

		assertThat(views.hasConverged(2)).isFalse();
		assertThat(views).hasToString("2 members with 2 different views, of members that are not alive: 0");
		assertThat(views.details()).contains("[a:1] see " + BOTH).contains("[b:1] see a:1,alive,6");
	}

	@Test
	void deadMemberPreventsConvergence() {
		String three = BOTH + ";c:1,dead,9,{}";
		CollectedMemberLists views = new CollectedMemberLists(Map.of(A, three, B, three));

		assertThat(views.hasConverged(2)).isFalse();
		assertThat(views.hasConverged(3)).isFalse();
		assertThat(views).hasToString("2 members with 1 different views, of members that are not alive: 1");
	}

}
