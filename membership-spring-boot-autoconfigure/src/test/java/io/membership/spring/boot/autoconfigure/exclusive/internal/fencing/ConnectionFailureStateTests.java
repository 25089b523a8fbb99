package io.membership.spring.boot.autoconfigure.exclusive.internal.fencing;

import java.sql.SQLException;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests the SQL states that {@link ConnectionFailureClassifier} recognizes. */
class ConnectionFailureStateTests {

	@ParameterizedTest
	@CsvSource({ "08006, true", "57P01, true", "57P02, true", "57P03, true", "57P05, true", "53300, true",
			"25P03, true", "25P04, true", "90067, true", "90098, true", "90121, true", "57014, false", "25P02, false",
			"23505, false" })
	void onlyAnEndedOrRefusedSessionIsAConnectionFailure(String state, boolean isConnectionFailure) {
		assertThat(ConnectionFailureClassifier.isCausedByConnection(new RuntimeException(new SQLException("", state))))
			.isEqualTo(isConnectionFailure);
	}

}
