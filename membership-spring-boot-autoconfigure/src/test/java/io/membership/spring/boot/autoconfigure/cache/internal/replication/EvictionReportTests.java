package io.membership.spring.boot.autoconfigure.cache.internal.replication;

import java.util.List;
import java.util.Map;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class EvictionReportTests {

	@Test
	void formatIsAVersionAndTriplesByCache() {
		List<EvictionReport> reports = List.of(new EvictionReport("prices", 7, 2, 30),
				new EvictionReport("prices", 8, 1, 0));
		Object encoded = List.of(1L, Map.of("prices", List.of(7L, 2L, 30L, 8L, 1L, 0L)));
		assertThat(EvictionReport.encode(reports)).isEqualTo(encoded);
		assertThat(EvictionReport.decode(encoded)).isEqualTo(reports);
	}

	@Test
	void otherVersionsAndMalformedReportsAreSkipped() {
		assertThat(EvictionReport.decode(List.of(2L, Map.of("prices", List.of(7L, 2L, 30L))))).isEmpty();
		assertThat(EvictionReport.decode("prices")).isEmpty();
		assertThat(EvictionReport
			.decode(List.of(1L, Map.of("prices", List.of(7L, -1L, 0L, 7L, Long.MAX_VALUE, 0L, "x", 1L, 0L, 7L)))))
			.isEmpty();
	}

}
