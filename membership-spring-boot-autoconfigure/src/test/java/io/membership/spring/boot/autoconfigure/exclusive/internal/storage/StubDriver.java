package io.membership.spring.boot.autoconfigure.exclusive.internal.storage;

import java.lang.reflect.Array;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.membership.support.Identity;
import org.postgresql.PGConnection;

import org.springframework.jdbc.datasource.AbstractDataSource;

/**
 * A source of connections that record their calls and execute nothing. It stands for a
 * database other than H2. A query returns no row, and an update matches none.
 */
public final class StubDriver extends AbstractDataSource {

	private final String product;

	private final List<StubConnection> connections = new CopyOnWriteArrayList<>();

	private volatile SqlAction onConnect = () -> {
	};

	private volatile SqlAction onExecute = () -> {
	};

	private volatile String failingMethod = "";

	private volatile int isolation = Connection.TRANSACTION_READ_COMMITTED;

	volatile String catalog;

	public StubDriver(String product) {
		this.product = product;
	}

	@Override
	public Connection getConnection() throws SQLException {
		return getConnection(null, null);
	}

	@Override
	public Connection getConnection(String username, String password) throws SQLException {
		this.onConnect.run();
		StubConnection connection = new StubConnection(username + ":" + password);
		this.connections.add(connection);
		return connection.proxy;
	}

	public StubConnection connection(int index) {
		return this.connections.get(index);
	}

	public List<StubConnection> connections() {
		return this.connections;
	}

	void onConnect(SqlAction action) {
		this.onConnect = action;
	}

	/** Sets the action for each statement, commit and rollback. */
	public void onExecute(SqlAction action) {
		this.onExecute = action;
	}

	/** Makes each call of a JDBC method fail. */
	public void failIn(String method) {
		this.failingMethod = method;
	}

	void setDefaultIsolation(int isolation) {
		this.isolation = isolation;
	}

	/** One connection, with its statements and result sets. */
	public final class StubConnection {

		final String login;

		private final List<String> calls = new CopyOnWriteArrayList<>();

		private final List<String> statements = new CopyOnWriteArrayList<>();

		private final Connection proxy = stub(Connection.class);

		volatile boolean isValid = true;

		volatile boolean isClosed;

		volatile boolean isAutoCommit;

		volatile int networkTimeout = 60_000;

		volatile String schema = "public";

		private StubConnection(String login) {
			this.login = login;
		}

		/** Returns the calls, such as {@code abort} or {@code setCatalog=billing}. */
		public List<String> calls() {
			return this.calls;
		}

		public List<String> statements() {
			return this.statements;
		}

		private <T> T stub(Class<T> type) {
			return type.cast(Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] { type },
					(target, method, arguments) -> switch (method.getName()) {
						case "equals" -> Identity.isSame(target, arguments[0]);
						case "hashCode" -> System.identityHashCode(target);
						case "toString" -> "stub of " + type.getSimpleName();
						default -> invoke(method, (arguments != null) ? arguments[arguments.length - 1] : null);
					}));
		}

		private Object invoke(Method method, Object lastArgument) throws SQLException {
			String name = method.getName();
			this.calls.add(name.startsWith("set") ? name + "=" + lastArgument : name);
			if (lastArgument instanceof String sql && (name.equals("prepareStatement") || name.startsWith("execute"))) {
				this.statements.add(sql);
			}
			if (name.equals(StubDriver.this.failingMethod)) {
				ScriptedDataSource.loseConnection();
			}
			switch (name) {
				case "execute", "commit", "rollback" -> StubDriver.this.onExecute.run();
				case "close" -> {
					if (method.getDeclaringClass() == Connection.class) {
						this.isClosed = true;
					}
				}
				case "setAutoCommit" -> this.isAutoCommit = (boolean) lastArgument;
				case "setNetworkTimeout" -> this.networkTimeout = (int) lastArgument;
				case "setSchema" -> this.schema = (String) lastArgument;
				default -> {
				}
			}
			return switch (name) {
				case "isValid" -> this.isValid;
				case "isClosed" -> this.isClosed;
				case "getAutoCommit" -> this.isAutoCommit;
				case "getNetworkTimeout" -> this.networkTimeout;
				case "getCatalog" -> StubDriver.this.catalog;
				case "getSchema" -> this.schema;
				case "getTransactionIsolation" -> StubDriver.this.isolation;
				case "getDatabaseProductName", "getDatabaseProductVersion" -> StubDriver.this.product;
				case "getURL" -> "jdbc:" + StubDriver.this.product;
				case "isWrapperFor" -> lastArgument == PGConnection.class;
				case "unwrap" -> (lastArgument == Connection.class) ? this.proxy : stub(PGConnection.class);
				default -> defaultValue(method.getReturnType());
			};
		}

		private Object defaultValue(Class<?> type) {
			if (type.isInterface()) {
				return stub(type);
			}
			return (type.isPrimitive() && type != void.class) ? Array.get(Array.newInstance(type, 1), 0) : null;
		}

	}

}
