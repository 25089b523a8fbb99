package io.membership.benchmark;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

import io.membership.testsupport.PostgreSqlServer;
import io.membership.testsupport.Programs;
import org.jspecify.annotations.Nullable;

import org.springframework.util.Assert;

/**
 * A {@link PostgreSqlServer} that flushes each commit to the disk. That class turns
 * {@code fsync} off on the command line, which no setting overrides, so this one restarts
 * the server.
 */
final class DurablePostgreSql implements AutoCloseable {

	private final PostgreSqlServer server;

	private @Nullable Path data;

	DurablePostgreSql() throws IOException, InterruptedException {
		this.server = PostgreSqlServer.create();
	}

	void start() throws IOException, InterruptedException {
		this.server.start();
		Path data = Path.of(setting("data_directory"));
		// The pools of all products together exceed the default limit on connections
		String options = "-p " + setting("port") + " -c listen_addresses=" + CachingApplication.HOST
				+ " -c unix_socket_directories= -c max_connections=200";
		this.server.stop();
		control(data, "start", "--options=" + options);
		this.data = data;
		Assert.state(setting("fsync").equals("on") && setting("synchronous_commit").equals("on"),
				"PostgreSQL does not flush its commits");
	}

	String url() {
		return this.server.url();
	}

	String setting(String name) {
		try (Connection connection = DriverManager.getConnection(url(), PostgreSqlServer.USER, "");
				Statement statement = connection.createStatement();
				ResultSet rows = statement.executeQuery("SHOW " + name)) {
			rows.next();
			return rows.getString(1);
		}
		catch (SQLException ex) {
			throw new IllegalStateException(ex);
		}
	}

	/**
	 * Runs {@code pg_ctl} as the owner of the data, because it refuses to run as root.
	 */
	private static void control(Path data, String action, String option) throws IOException, InterruptedException {
		List<String> command = new ArrayList<>();
		String owner = Files.getOwner(data).getName();
		if (!owner.equals(System.getProperty("user.name"))) {
			command.addAll(List.of("setpriv", "--reuid=" + owner, "--regid=" + owner, "--clear-groups"));
		}
		command.addAll(List.of(Programs.require("initdb").toRealPath().resolveSibling("pg_ctl").toString(), action,
				"--pgdata=" + data, option));
		Path log = data.resolveSibling("log");
		Process process = new ProcessBuilder(command).directory(data.toFile())
			.redirectErrorStream(true)
			.redirectOutput(Redirect.appendTo(log.toFile()))
			.start();
		if (process.waitFor() != 0) {
			throw new IOException("PostgreSQL did not " + action + ": " + Files.readString(log));
		}
	}

	@Override
	public void close() throws IOException {
		try {
			if (this.data != null) {
				control(this.data, "stop", "--mode=immediate");
			}
			this.server.close();
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			throw new IOException(ex);
		}
	}

}
