package io.membership.spring.boot.autoconfigure.ownership;

import java.util.stream.IntStream;

import io.membership.MemberUri;
import io.membership.Ownership;
import io.membership.net.Platform;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

/**
 * Tests for {@link RoleOwnershipTracker}.
 */
@ExtendWith(OutputCaptureExtension.class)
class RoleOwnershipTrackerTests {

	@ParameterizedTest
	@CsvSource({ "1, 4, 0", "2, 3, 0", "2, 4, 1", "3, 5, 0", "3, 7, 1" })
	void warnsOnceIfAConfiguredQuorumIsNotAMajority(int quorum, int candidates, int warnings, CapturedOutput output) {
		MembershipOwnershipProperties properties = new MembershipOwnershipProperties();
		properties.setMinimumMembers(quorum);
		Ownership ownership = mock();
		given(ownership.owners(Ownership.WHOLE, Integer.MAX_VALUE))
			.willReturn(IntStream.rangeClosed(1, candidates).mapToObj((port) -> MemberUri.of("other", port)).toList());
		RoleOwnershipTracker role = new RoleOwnershipTracker("audit", properties, Platform.REAL);
		role.onOwnersChanged(ownership);
		role.onOwnersChanged(ownership);
		role.close();
		assertThat(output.getAll().lines())
			.filteredOn((line) -> line.contains("name=audit candidates=" + candidates + " minimumMembers=" + quorum))
			.hasSize(warnings);
	}

}
