package io.membership.spring.boot.autoconfigure.discovery;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

import io.membership.MemberUri;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Configuration;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/**
 * A service instance that runs in a separate JVM, so that a measurement can kill it.
 */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
@RestController
final class ForkedServiceInstance {

	@GetMapping("/")
	String hello() {
		return "Hello";
	}

	/**
	 * Runs the instance.
	 * @param arguments Spring Boot command-line arguments
	 */
	public static void main(String[] arguments) {
		SpringApplication.run(ForkedServiceInstance.class, arguments);
	}

	/**
	 * Starts a process that joins the seed's cluster, on loopback or in a network
	 * namespace.
	 */
	static Process start(MemberUri seed, String namespace) throws IOException {
		List<String> command = new ArrayList<>(
				namespace.isEmpty() ? List.of() : List.of("ip", "netns", "exec", namespace));
		Collections.addAll(command, Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xmx96m",
				"-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path"),
				ForkedServiceInstance.class.getName(), "--spring.application.name=orders", "--server.port=0",
				"--membership.address=" + (namespace.isEmpty() ? "127.0.0.1" : "0.0.0.0"), "--membership.port=0",
				"--membership.seeds=" + seed, "--membership.discovery.metadata.pid=${PID}",
				"--spring.main.banner-mode=off", "--logging.level.root=warn");
		return new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(Redirect.INHERIT).start();
	}

}
