package io.membership.exclusive;

import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import org.awaitility.Awaitility;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.util.FileSystemUtils;

/**
 * A real, empty database on a free port, which keeps a log of its commits.
 */
public final class DatabaseServer implements AutoCloseable {

	private final Product product;

	private final String address;

	private final Path folder = Files.createTempDirectory("membership-database");

	private final int port;

	private Process process;

	/** Prepares one that does not run yet, and will listen at an address. */
	public DatabaseServer(Product product, String address) throws IOException {
		this.product = product;
		this.address = address;
		try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
			this.port = free.getLocalPort();
		}
		Files.setPosixFilePermissions(this.folder, PosixFilePermissions.fromString("rwxrwxrwx"));
		Process creation = launch((product == Product.POSTGRESQL) ? "initdb -A trust -U root -N -D data"
				: "mariadb-install-db --no-defaults --datadir=./data --innodb-log-file-size=8M --skip-name-resolve");
		if (creation.onExit().join().exitValue() != 0) {
			throw new IOException(Files.readString(this.folder.resolve("log")));
		}
	}

	public DatabaseServer start() throws IOException {
		this.process = launch(((this.product == Product.POSTGRESQL)
				? "postgres -h %s -p %d -D %s/data -F -N 300 --unix_socket_directories= --wal_level=logical"
				: "mariadbd --no-defaults --bind-address=%s --port=%d --datadir=%s/data --socket=socket --skip-grant-tables --skip-name-resolve"
						+ " --innodb-log-file-size=8M --innodb-flush-log-at-trx-commit=0 --log-bin=commits --binlog-format=ROW")
			.formatted(this.address, this.port, this.folder));
		Awaitility.await()
			.atMost(Duration.ofMinutes(1))
			.ignoreExceptions()
			.untilAsserted(() -> new JdbcTemplate(new DriverManagerDataSource(url("127.0.0.1"))).execute("SELECT 1"));
		return this;
	}

	private Process launch(String line) throws IOException {
		List<String> command = new ArrayList<>(List.of(line.split(" ")));
		command.set(0, find(command.get(0)).orElseThrow().toString());
		if (System.getProperty("user.name").equals("root")) {
			// Neither runs as root
			command.addAll(0, List.of("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"));
		}
		return new ProcessBuilder(command).directory(this.folder.toFile())
			.redirectErrorStream(true)
			.redirectOutput(this.folder.resolve("log").toFile())
			.start();
	}

	private static Optional<Path> find(String program) {
		Stream<String> debian = Stream.ofNullable(new File("/usr/lib/postgresql").listFiles())
			.flatMap(Stream::of)
			.map((version) -> version + "/bin");
		return Stream.concat(Stream.of((System.getenv("PATH") + ":/usr/sbin").split(":")), debian)
			.map((folder) -> Path.of(folder, program))
			.filter(Files::isExecutable)
			.findFirst();
	}

	public Product product() {
		return this.product;
	}

	public String url(String host) {
		return ((this.product == Product.POSTGRESQL) ? "jdbc:postgresql://%s:%d/postgres?user=root"
				: "jdbc:mariadb://%s:%d/test?user=root")
			.formatted(host, this.port);
	}

	/** Ends it, whoever is connected. */
	public void stop() throws IOException {
		if (this.process != null) {
			new ProcessBuilder("kill", (this.product == Product.POSTGRESQL) ? "-INT" : "-TERM",
					String.valueOf(this.process.pid()))
				.start();
			this.process.onExit().join();
			this.process = null;
		}
	}

	@Override
	public void close() throws IOException {
		stop();
		FileSystemUtils.deleteRecursively(this.folder);
	}

	public enum Product {

		POSTGRESQL, MARIADB;

		public boolean isInstalled() {
			return find((this == POSTGRESQL) ? "initdb" : "mariadbd").isPresent();
		}

	}

}
