package io.membership.spring.boot.autoconfigure.jdbc;

import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.sql.init.DatabaseInitializationMode;

/**
 * Configuration properties for seed discovery through the application's database.
 */
@ConfigurationProperties(MembershipJdbcProperties.PREFIX)
public class MembershipJdbcProperties {

	static final String PREFIX = "membership.jdbc";

	/**
	 * Whether nodes discover each other through a table in the application's database.
	 */
	private boolean enabled;

	/**
	 * Name of the DataSource bean that holds the seed table. Defaults to the only or
	 * primary DataSource.
	 */
	private @Nullable String dataSource;

	/**
	 * When to create the seed table if it is missing.
	 */
	private DatabaseInitializationMode initializeSchema = DatabaseInitializationMode.EMBEDDED;

	/**
	 * Name of the seed table, optionally qualified with a schema.
	 */
	private String tableName = SeedTable.DEFAULT_NAME;

	public boolean isEnabled() {
		return this.enabled;
	}

	public void setEnabled(boolean enabled) {
		this.enabled = enabled;
	}

	public @Nullable String getDataSource() {
		return this.dataSource;
	}

	public void setDataSource(@Nullable String dataSource) {
		this.dataSource = dataSource;
	}

	public DatabaseInitializationMode getInitializeSchema() {
		return this.initializeSchema;
	}

	public void setInitializeSchema(DatabaseInitializationMode initializeSchema) {
		this.initializeSchema = initializeSchema;
	}

	public String getTableName() {
		return this.tableName;
	}

	public void setTableName(String tableName) {
		this.tableName = tableName;
	}

}
