package io.membership.spring.boot.autoconfigure.exclusive.internal.storage;

import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.util.Set;

/** The kinds of failure that the {@link DedicatedConnection} distinguishes. */
enum SqlFailureKind {

	/** A canceled statement, a lock timeout or a conflict. */
	BUSY,

	/** The server cannot be reached, or is restarting. */
	UNREACHABLE,

	READ_ONLY,

	DISK_FULL,

	/** A table or a privilege is missing. */
	NO_ACCESS,

	CONNECTION_LIMIT,

	OTHER;

	/** MySQL and MariaDB report these with the general SQL state HY000. */
	private static final Set<Integer> MYSQL_READ_ONLY = Set.of(1036, 1290, 1836, 1874);

	private static final Set<Integer> MYSQL_DISK_FULL = Set.of(3, 1021, 1026, 1030, 1114);

	private static final int MYSQL_TOO_MANY_CONNECTIONS = 1040;

	/** A statement that exceeds an hourly limit of the user also gets 1226. */
	private static final Set<Integer> MYSQL_USER_LIMIT = Set.of(1203, 1226);

	static SqlFailureKind of(SQLException ex) {
		String state = String.valueOf(ex.getSQLState());
		if (ex instanceof SQLTimeoutException || state.matches("57014|55P03|40...")) {
			return BUSY;
		}
		if (state.matches("25006|90097") || MYSQL_READ_ONLY.contains(ex.getErrorCode())) {
			return READ_ONLY;
		}
		if (state.equals("53100") || MYSQL_DISK_FULL.contains(ex.getErrorCode())) {
			return DISK_FULL;
		}
		// A driver that tries several hosts wraps the server's error
		if (state.matches("08004|53300") || ex.getErrorCode() == MYSQL_TOO_MANY_CONNECTIONS
				|| (ex.getCause() instanceof SQLException cause && of(cause) == CONNECTION_LIMIT)) {
			return CONNECTION_LIMIT;
		}
		if (state.matches("08...|57P0.")) {
			return UNREACHABLE;
		}
		return ExclusiveSchemaInitializer.isMissingTable(ex) ? NO_ACCESS : OTHER;
	}

	/** Returns whether a login has failed at a limit of the server or of the user. */
	static boolean isLimitOfLogins(SQLException ex) {
		return of(ex) == CONNECTION_LIMIT || MYSQL_USER_LIMIT.contains(ex.getErrorCode());
	}

	/** Whether the server refuses the locks' statements, but may answer other queries. */
	boolean isRefusal() {
		return this == READ_ONLY || this == DISK_FULL || this == NO_ACCESS;
	}

	/** Whether the failure lies with the server, and not with the login. */
	boolean isTemporary() {
		return this == BUSY || this == UNREACHABLE || this == READ_ONLY || this == DISK_FULL;
	}

}
