package io.membership.exclusive;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

import org.awaitility.Awaitility;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.util.FileSystemUtils;

/**
 * A real, empty database server on a free port, with its write-ahead or binary log
 * enabled.
 */
public final class DatabaseServer implements AutoCloseable {

	/**
	 * The startup script for MariaDB and MySQL. It creates the user and the database that
	 * the JDBC URL names.
	 */
	private static final String INIT_FILE = """
			SET sql_log_bin = 0;
			CREATE USER IF NOT EXISTS root@'%';
			GRANT ALL ON *.* TO root@'%' WITH GRANT OPTION;
			CREATE DATABASE IF NOT EXISTS test;
			""";

	private final Product product;

	private final String address;

	private final Path folder = Files.createTempDirectory("membership-database");

	private final int port;

	private Process process;

	/** Initializes a server for the given listen address, without starting it. */
	public DatabaseServer(Product product, String address) throws IOException {
		this.product = product;
		this.address = address;
		try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
			this.port = free.getLocalPort();
		}
		Files.setPosixFilePermissions(this.folder, PosixFilePermissions.fromString("rwxrwxrwx"));
		Files.setPosixFilePermissions(Files.writeString(this.folder.resolve("init.sql"), INIT_FILE),
				PosixFilePermissions.fromString("rw-r--r--"));
		Process creation = launch(switch (product) {
			case POSTGRESQL -> "initdb -A trust -U root -N -D data";
			case MARIADB ->
				"mariadb-install-db --no-defaults --datadir=./data --innodb-log-file-size=8M --skip-name-resolve";
			case MYSQL -> mySql() + " --initialize-insecure";
		});
		if (creation.onExit().join().exitValue() != 0) {
			throw new IOException(Files.readString(this.folder.resolve("log")));
		}
	}

	public DatabaseServer start() throws IOException {
		String options = " --bind-address=%s --port=%d --socket=socket --init-file=%s/init.sql --skip-name-resolve"
			.formatted(this.address, this.port, this.folder) + " --log-bin=commits";
		this.process = launch(switch (this.product) {
			case POSTGRESQL ->
				"postgres -h %s -p %d -D %s/data -F -N 300 --unix_socket_directories= --wal_level=logical"
					.formatted(this.address, this.port, this.folder);
			case MARIADB -> "mariadbd --no-defaults --datadir=" + this.folder + "/data --innodb-log-file-size=8M"
					+ " --innodb-flush-log-at-trx-commit=0 --binlog-format=ROW" + options;
			case MYSQL -> mySql() + " --mysqlx=OFF --sync-binlog=0" + options;
		});
		Awaitility.await()
			.atMost(Duration.ofMinutes(1))
			.ignoreExceptions()
			.untilAsserted(() -> new JdbcTemplate(new DriverManagerDataSource(url("127.0.0.1"))).execute("SELECT 1"));
		return this;
	}

	private String mySql() {
		return "mysqld --no-defaults --datadir=" + this.folder + "/data --innodb-redo-log-capacity=16M"
				+ " --innodb-flush-log-at-trx-commit=0 --performance-schema=OFF";
	}

	private Process launch(String line) throws IOException {
		List<String> command = new ArrayList<>(List.of(line.split(" ")));
		command.set(0, find(command.get(0)).orElseThrow().toString());
		if (System.getProperty("user.name").equals("root")) {
			// The servers refuse to run as root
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
			.filter((path) -> !program.equals("mysqld") || isMySql(path))
			.findFirst();
	}

	/**
	 * Returns whether a program is MySQL's server. The name is not enough, because
	 * MariaDB also installs a {@code mysqld}.
	 */
	private static boolean isMySql(Path program) {
		try {
			Process process = new ProcessBuilder(program.toString(), "--no-defaults", "--version")
				.redirectErrorStream(true)
				.start();
			String version = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
			return process.onExit().join().exitValue() == 0 && !version.contains("MariaDB");
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	public Product product() {
		return this.product;
	}

	public String url(String host) {
		return url(host, (this.product == Product.POSTGRESQL) ? "postgres" : "test", "root");
	}

	/** Returns the URL of another database or user on this server. */
	public String url(String host, String database, String user) {
		String scheme = this.product.name().toLowerCase(Locale.ROOT);
		return "jdbc:%s://%s:%d/%s?user=%s".formatted(scheme, host, this.port, database, user)
				+ ((this.product == Product.MYSQL) ? "&sslMode=DISABLED" : "");
	}

	/** Stops the server, and disconnects all clients. */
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

		POSTGRESQL, MARIADB, MYSQL;

		public boolean isInstalled() {
			return find(switch (this) {
				case POSTGRESQL -> "initdb";
				case MARIADB -> "mariadbd";
				case MYSQL -> "mysqld";
			}).isPresent();
		}

	}

}
