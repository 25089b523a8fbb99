package io.membership.alerts;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.membership.testsupport.Programs;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the alert rules on the meters of running instances. {@code -Dtests.situations} is
 * a pattern that selects rows.
 */
@Tag("slow")
class AlertRulesTests {

	private static final Duration TIME_TO_ALERT = Duration.ofMinutes(15);

	/** The rules look back for up to 15 minutes. */
	private static final Duration TIME_TO_RESOLVE = Duration.ofMinutes(17);

	static Stream<Situation> situations() {
		String pattern = System.getProperty("tests.situations", ".*");
		return Situation.all().filter((situation) -> situation.name().matches(pattern));
	}

	@ParameterizedTest
	@MethodSource("situations")
	@Timeout(300)
	void onlyAFailureRaisesAnAlertAndItEndsWithItsCause(Situation situation, @TempDir Path folder) throws IOException {
		Programs.require("promtool");
		Map<String, Set<String>> alerts;
		try (MonitoredCluster cluster = new MonitoredCluster()) {
			cluster.run(Duration.ofMinutes(1));
			situation.begin().accept(cluster);
			cluster.run(TIME_TO_ALERT);
			cluster.recorder.mark("during", TIME_TO_ALERT);
			cluster.repair();
			cluster.run(TIME_TO_RESOLVE);
			cluster.recorder.mark("after", (situation.alert() != null) ? Duration.ofSeconds(1) : TIME_TO_RESOLVE);
			alerts = cluster.recorder.alertsByPhase(folder);
		}
		System.out.println("Alerts for " + situation + ": " + alerts);

		if (situation.alert() == null) {
			assertThat(alerts).isEmpty();
		}
		else {
			assertThat(alerts).containsOnlyKeys("during");
			assertThat(alerts.get("during")).contains(situation.alert());
		}
	}

	@Test
	void everyAlertHasASituation() throws IOException {
		assertThat(Pattern.compile("- alert: Membership(\\w+)")
			.matcher(Files.readString(Promtool.RULES))
			.results()
			.map((alert) -> alert.group(1)))
			.hasSameElementsAs(Situation.all()
				.map(Situation::alert)
				.filter(Objects::nonNull)
				.map((alert) -> alert.split("/", -1)[0])
				.toList());
	}

	@Test
	void rulesThatRunOnceAMinuteSeeTheCountsOfEveryScrape(@TempDir Path folder) throws IOException {
		String tests = """
				rule_files: [ alerts.yml ]
				evaluation_interval: 1m
				tests:
				  - interval: 15s
				    input_series:
				      - series: membership_node_info{mesh="shop", member="a:3301", job="orders", instance="a:8080"}
				        values: 1x40
				      - series: membership_node_alive{mesh="shop", member="a:3301", job="orders", instance="a:8080"}
				        values: %s
				      - series: membership_node_info{mesh="shop", member="b:3301", job="orders", instance="b:8080"}
				        values: 1x40
				      - series: membership_node_alive{mesh="shop", member="b:3301", job="orders", instance="b:8080"}
				        values: %s
				    promql_expr_test:
				      - expr: ALERTS
				        eval_time: 8m
				""".formatted("13 12 12 12 ".repeat(10).strip(), "12 13 12 12 ".repeat(10).strip());

		assertThat(Promtool.run(tests, folder)).contains("SUCCESS");
	}

	@Test
	void shortBurstOfEventsEachMinuteRaisesNoAlert(@TempDir Path folder) throws IOException {
		String tests = """
				rule_files: [ alerts.yml ]
				evaluation_interval: 15s
				tests:
				  - interval: 15s
				    input_series:
				      - series: membership_events_backlog{job="orders", instance="a:8080"}
				        values: %s
				    promql_expr_test:
				      - expr: count_over_time(ALERTS[10m])
				        eval_time: 9m
				""".formatted("5000 0 0 0 ".repeat(10).strip());

		assertThat(Promtool.run(tests, folder)).contains("SUCCESS");
	}

	@Test
	void writtenSeriesCoverScrapeSetupsLabelsAndTiming(@TempDir Path folder) throws IOException {
		assertThat(Promtool.run(Files.readString(Path.of("src", "test", "resources", "alerts-tests.yml")), folder))
			.contains("SUCCESS");
	}

}
