package io.membership.spring.boot.autoconfigure.exclusive.internal.storage;

import java.sql.DatabaseMetaData;
import java.sql.SQLException;

import org.jspecify.annotations.Nullable;

/**
 * The SQL that differs between the databases that can store the locks.
 */
public enum SqlDialect {

	POSTGRESQL("postgresql", "CAST(EXTRACT(EPOCH FROM clock_timestamp()) * 1000 AS BIGINT)", "FOR SHARE"),

	MARIADB("mysql", SqlDialect.MYSQL_NOW, "LOCK IN SHARE MODE"),

	MYSQL("mysql", SqlDialect.MYSQL_NOW, "LOCK IN SHARE MODE"),

	H2("h2", "CAST(EXTRACT(EPOCH FROM CURRENT_TIMESTAMP) * 1000 AS BIGINT)", "FOR UPDATE");

	/**
	 * The current time on MySQL and MariaDB. {@code UNIX_TIMESTAMP(NOW(3))} is not used,
	 * because it is ambiguous when daylight saving time ends.
	 */
	private static final String MYSQL_NOW = "(TIMESTAMPDIFF(MICROSECOND, '1970-01-01', UTC_TIMESTAMP(3)) DIV 1000)";

	final String scriptPlatform;

	/**
	 * An SQL expression for the database's time in milliseconds since 1970. The result
	 * does not depend on the time zone.
	 */
	final String nowExpression;

	/**
	 * A clause that reads the newest version of a row and locks the row until the commit.
	 */
	public final String lockClause;

	SqlDialect(String scriptPlatform, String nowExpression, String lockClause) {
		this.scriptPlatform = scriptPlatform;
		this.nowExpression = nowExpression;
		this.lockClause = lockClause;
	}

	/**
	 * Returns a query in a form that proxies send to the primary, as they do with each
	 * locking read. It locks no row, because the clause does not apply to the tables of a
	 * {@code WITH} query.
	 * @param columns names for the columns of the query
	 */
	String onPrimary(String columns, String query) {
		return (this == H2) ? query : "WITH t (" + columns + ") AS (" + query + ") SELECT * FROM t FOR UPDATE";
	}

	/**
	 * Returns what follows the table of an update of several rows. InnoDB may otherwise
	 * scan a small table, and wait for the commits under other locks.
	 */
	String primaryKeyHint() {
		return (this == MARIADB || this == MYSQL) ? " FORCE INDEX (PRIMARY)" : "";
	}

	/**
	 * Returns an expression for the first eight bytes of the SHA-256 hash of a text in
	 * UTF-8, as a signed number.
	 */
	String hash(String text) {
		return switch (this) {
			case POSTGRESQL ->
				"('x' || LEFT(ENCODE(SHA256(CONVERT_TO(" + text + ", 'UTF8')), 'hex'), 16))::BIT(64)::BIGINT";
			case MARIADB, MYSQL -> "CAST(CONV(LEFT(SHA2(" + text + ", 256), 16), 16, -10) AS SIGNED)";
			case H2 -> "CAST(SUBSTRING(HASH('SHA-256', CAST(" + text + " AS VARCHAR)), 1, 8) AS BIGINT)";
		};
	}

	/** Returns an expression for a text that differs whenever one of the columns does. */
	String rowText(String columns) {
		return switch (this) {
			case POSTGRESQL -> "ROW(" + columns + ")::TEXT";
			case MARIADB, MYSQL -> "JSON_ARRAY(" + columns + ")";
			case H2 -> "JSON_ARRAY(" + columns + " NULL ON NULL)";
		};
	}

	public static @Nullable SqlDialect of(DatabaseMetaData database) throws SQLException {
		return switch (database.getDatabaseProductName()) {
			case "PostgreSQL" -> POSTGRESQL;
			case "MariaDB", "MySQL" -> database.getDatabaseProductVersion().contains("MariaDB") ? MARIADB : MYSQL;
			case "H2" -> H2;
			default -> null;
		};
	}

}
