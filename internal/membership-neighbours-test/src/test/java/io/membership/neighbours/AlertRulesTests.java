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
 * The alert rules do over hours what they should, as Prometheus's own tool finds with
 * made-up series.
 */
@Tag("slow")
class AlertRulesTests {

	@Test
	void eachTroubleRaisesTheAlertThatItShould(@TempDir Path folder) throws IOException, InterruptedException {
		Prometheus.assumeInstalled("promtool");
		Files.copy(Prometheus.RULES, folder.resolve("alerts.yml"));
		Files.copy(Path.of("src", "test", "resources", "alerts-tests.yml"), folder.resolve("alerts-tests.yml"));

		Process promtool = new ProcessBuilder("promtool", "test", "rules", "alerts-tests.yml")
			.directory(folder.toFile())
			.redirectErrorStream(true)
			.start();
		String output = new String(promtool.getInputStream().readAllBytes(), Charset.defaultCharset());

		assertThat(promtool.waitFor()).as(output).isZero();
	}

}
