package io.membership.spring.boot.autoconfigure.metrics;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.sql.DataSource;

import io.membership.spring.boot.autoconfigure.exclusive.MembershipExclusiveAutoConfiguration;
import io.membership.spring.boot.exclusive.Exclusive;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Checks that the manual, the alert rules and the Grafana dashboard match the meters of a
 * cluster-wide lock. The meters must already exist before any job has run under the lock.
 */
class ExclusiveMonitoringTests {

	private static final Path DOCS = Path.of("..", "docs");

	/**
	 * Matches the name of a Prometheus time series and, optionally, a filter on its
	 * {@code outcome} label.
	 */
	private static final Pattern SELECTOR = Pattern
		.compile("(membership_exclusive_\\w+)(?:\\{[^}]*(outcome=\"\\w+\"))?");

	private static List<Meter> meters;

	private static String scrape;

	@BeforeAll
	static void scrapeAnApplicationWithOneLock() {
		new ApplicationContextRunner()
			.withConfiguration(AutoConfigurations.of(MembershipExclusiveAutoConfiguration.class))
			.withBean(DataSource.class,
					() -> new EmbeddedDatabaseBuilder().setType(EmbeddedDatabaseType.H2)
						.generateUniqueName(true)
						.build())
			.withBean(Payouts.class)
			.run((context) -> {
				PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
				context.getBean(MeterBinder.class).bindTo(registry);
				meters = registry.getMeters();
				scrape = registry.scrape();
			});
	}

	@Test
	void theManualListsEveryMeterWithItsTypeAndTags() throws IOException {
		assertThat(Files.readAllLines(DOCS.resolve("reference/meters.md")))
			.filteredOn((line) -> line.startsWith("| `membership.exclusive."))
			.map((line) -> line.substring(0, line.lastIndexOf('|', line.length() - 2) + 1))
			.hasSameElementsAs(meters.stream().map(ExclusiveMonitoringTests::row).toList());
	}

	@ParameterizedTest
	@ValueSource(strings = { "alerts.yml", "grafana-dashboard.json" })
	void queriesUseOnlySeriesThatAreExported(String file) throws IOException {
		List<MatchResult> selectors = SELECTOR.matcher(Files.readString(DOCS.resolve("monitoring").resolve(file)))
			.results()
			.toList();

		assertThat(selectors).isNotEmpty().allSatisfy((selector) -> {
			String outcome = (selector.group(2) != null) ? selector.group(2) : "";
			assertThat(scrape).containsPattern("(?m)^" + selector.group(1) + "\\{" + outcome + "[^}]*work=\"payouts\"");
		});
	}

	/** Returns the table row of a meter without its last column. */
	private static String row(Meter meter) {
		Meter.Id id = meter.getId();
		String tags = id.getTags().stream().map((tag) -> "`" + tag.getKey() + "`").collect(Collectors.joining(", "));
		return "| `" + id.getName() + "` | " + id.getType().name().toLowerCase(Locale.ROOT) + " | "
				+ (tags.isEmpty() ? "" : tags + " ") + "|";
	}

	@EnableScheduling
	static class Payouts {

		@Scheduled(cron = "0 0 2 * * *")
		@Exclusive("payouts")
		public void pay() {
		}

	}

}
