package io.membership.spring.boot.autoconfigure.exclusive.internal.integration;

import java.util.ArrayList;
import java.util.List;

import io.membership.spring.boot.exclusive.Lease;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class UnlockedExclusiveWorkTests {

	private final UnlockedExclusiveWork work = new UnlockedExclusiveWork();

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void callWithAComputedNameRunsUnlessATestHasRevokedTheLocks(boolean isAllowed) {
		List<Lease> leases = new ArrayList<>();
		this.work.setAllowed(isAllowed);
		assertThat(this.work.runAndRelease("tenant 7", leases::add)).isEqualTo(isAllowed);
		assertThat(leases).hasSize(isAllowed ? 1 : 0);
	}

}
