package io.membership.neighbours;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Runs {@code promtool} to test the alert rules against synthetic time series.
 */
@Tag("slow")
class AlertRulesTests {

	@Test
	void eachFaultRaisesTheExpectedAlert(@TempDir Path folder) throws IOException, InterruptedException {
		PrometheusProcess.assumeInstalled("promtool");
		Files.copy(PrometheusProcess.RULES, folder.resolve("alerts.yml"));
		Files.copy(Path.of("src", "test", "resources", "alerts-tests.yml"), folder.resolve("alerts-tests.yml"));

		Process promtool = new ProcessBuilder("promtool", "test", "rules", "alerts-tests.yml")
			.directory(folder.toFile())
			.redirectErrorStream(true)
			.start();
		String output = new String(promtool.getInputStream().readAllBytes(), Charset.defaultCharset());

		assertThat(promtool.waitFor()).as(output).isZero();
	}

}
