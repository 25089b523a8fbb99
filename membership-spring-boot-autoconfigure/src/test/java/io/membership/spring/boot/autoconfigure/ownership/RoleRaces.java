package io.membership.spring.boot.autoconfigure.ownership;

import java.util.List;
import java.util.function.Consumer;

import io.membership.testsupport.Race;
import io.membership.testsupport.RaceScenario;

/** Races of a role's thread with a thread that gives the role up. */
public final class RoleRaces {

	private RoleRaces() {
	}

	public static List<RaceScenario> scenarios() {
		return List
			.of(new RaceScenario("role/decline", "A role moves after its listener has returned (docs/job-recipes.md)",
					() -> listenerReturnsFirst((candidate) -> {
						candidate.declinesWork = true;
						candidate.role.onDecliningChanged();
					})),
					new RaceScenario("role/resign",
							"A role is revoked before another instance can take it over (RoleOwnershipTracker)",
							() -> listenerReturnsFirst((candidate) -> candidate.role.resign())));
	}

	private static void listenerReturnsFirst(Consumer<RoleCandidate> giveUp) {
		// The listener sleeps, so that a withdrawal that does not wait can overtake it
		try (RoleCandidate candidate = new RoleCandidate(() -> Thread.sleep(20))) {
			// The role's thread starts the other one, so that both reach the role
			// together
			Thread other = new Thread(() -> giveUp.accept(candidate));
			candidate.role.submit(() -> {
				candidate.changeOwners();
				other.start();
			});
			Race.await(() -> candidate.steps.size() == 2, () -> "The role is not given up: " + candidate.steps);
			Race.unchecked(other::join);
			Race.check(candidate.steps.equals(List.of(RoleCandidate.LISTENER_RETURNED, RoleCandidate.WITHDRAWN)),
					() -> "The role has moved while its listener was running");
		}
	}

}
