package io.membership.neighbours.calls;

import java.io.IOException;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * Holds half of the cells, so that two test processes share them. A cell waits most of
 * its time.
 */
@Tag("slow")
class RestClientNeverWorseThanRoundRobinTests extends AbstractRoundRobinComparison {

	RestClientNeverWorseThanRoundRobinTests() throws IOException {
	}

	@ParameterizedTest
	@FieldSource("io.membership.neighbours.calls.Cell#WITH_REST_CLIENT")
	void restClientOnEachRequestFactory(Cell cell) throws InterruptedException {
		compare(cell);
	}

}
