package io.membership.neighbours.calls;

import java.io.IOException;
import java.util.List;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

import static org.assertj.core.api.Assertions.assertThat;

class NeverWorseThanRoundRobinTests extends AbstractRoundRobinComparison {

	NeverWorseThanRoundRobinTests() throws IOException {
	}

	@ParameterizedTest
	@FieldSource("io.membership.neighbours.calls.Cell#QUICK")
	void faultOfAnEarlierRelease(Cell cell) throws InterruptedException {
		compare(cell);
	}

	@ParameterizedTest
	@FieldSource("io.membership.neighbours.calls.Cell#WITHOUT_REST_CLIENT")
	@Tag("slow")
	void otherClientsAndGateways(Cell cell) throws InterruptedException {
		compare(cell);
	}

	@Test
	void cellsCoverEveryPairOfValues() {
		List<List<Object>> rows = Cell.all().stream().map(Cell::values).toList();
		for (int first = 0; first < rows.get(0).size(); first++) {
			for (int second = 0; second < first; second++) {
				assertThat(countDistinct(rows, first, second))
					.isEqualTo(countDistinct(rows, first, first) * countDistinct(rows, second, second));
			}
		}
	}

	private static long countDistinct(List<List<Object>> rows, int first, int second) {
		return rows.stream().map((row) -> List.of(row.get(first), row.get(second))).distinct().count();
	}

}
