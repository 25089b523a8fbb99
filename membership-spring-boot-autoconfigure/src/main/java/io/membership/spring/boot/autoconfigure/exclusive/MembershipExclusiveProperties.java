package io.membership.spring.boot.autoconfigure.exclusive;

import java.time.Duration;

import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.ExclusiveSettings;
import io.membership.spring.boot.autoconfigure.internal.property.InvalidMembershipPropertyException;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.sql.init.DatabaseInitializationMode;

/**
 * Configuration properties for single-instance jobs and their database locks.
 */
@ConfigurationProperties(MembershipExclusiveProperties.PREFIX)
public class MembershipExclusiveProperties {

	static final String PREFIX = ExclusiveSettings.PREFIX;

	/**
	 * How long a process keeps its locks without renewing its lease. Should exceed the
	 * longest GC pause, and be the same on all instances.
	 */
	private Duration lease = Duration.ofSeconds(15);

	/**
	 * How long a process may pause between verifying its lock and committing a
	 * transaction. After that time, PostgreSQL or MariaDB closes the connection. Must be
	 * less than the lease.
	 */
	private Duration commitTimeout = Duration.ofSeconds(5);

	/**
	 * How many runs of each job are kept in the database.
	 */
	private int historySize = 100;

	/**
	 * How long a job may be late, or a run may show no progress, before it is reported as
	 * overdue.
	 */
	private Duration overdueAfter = Duration.ofSeconds(30);

	/**
	 * Name of the DataSource bean that holds the lock tables. Defaults to the only or
	 * primary DataSource. Declare a separate one with "@Bean(defaultCandidate = false)",
	 * or Spring Boot no longer creates the application's own. It may use another database
	 * than the jobs' transactions, but those are then not fenced.
	 */
	private @Nullable String dataSource;

	/**
	 * When to create the lock and run history tables if they are missing.
	 */
	private DatabaseInitializationMode initializeSchema = DatabaseInitializationMode.EMBEDDED;

	/**
	 * Prefix of the table names, optionally qualified with a schema.
	 */
	private String tablePrefix = "MEMBERSHIP_";

	/**
	 * Whether another instance restarts the running Spring Batch jobs of a process that
	 * has ended.
	 */
	private boolean inheritBatchJobs;

	/**
	 * Whether another instance resubmits the incomplete Spring Modulith event
	 * publications of a process that has ended.
	 */
	private boolean inheritEventPublications;

	public Duration getLease() {
		return this.lease;
	}

	public void setLease(Duration lease) {
		this.lease = lease;
	}

	public Duration getCommitTimeout() {
		return this.commitTimeout;
	}

	public void setCommitTimeout(Duration commitTimeout) {
		this.commitTimeout = commitTimeout;
	}

	public int getHistorySize() {
		return this.historySize;
	}

	public void setHistorySize(int historySize) {
		this.historySize = historySize;
	}

	public Duration getOverdueAfter() {
		return this.overdueAfter;
	}

	public void setOverdueAfter(Duration overdueAfter) {
		this.overdueAfter = overdueAfter;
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

	public String getTablePrefix() {
		return this.tablePrefix;
	}

	public void setTablePrefix(String tablePrefix) {
		this.tablePrefix = tablePrefix;
	}

	public boolean isInheritBatchJobs() {
		return this.inheritBatchJobs;
	}

	public void setInheritBatchJobs(boolean inheritBatchJobs) {
		this.inheritBatchJobs = inheritBatchJobs;
	}

	public boolean isInheritEventPublications() {
		return this.inheritEventPublications;
	}

	public void setInheritEventPublications(boolean inheritEventPublications) {
		this.inheritEventPublications = inheritEventPublications;
	}

	ExclusiveSettings toSettings() {
		return new ExclusiveSettings(this.lease, this.commitTimeout, this.historySize, this.overdueAfter,
				this.dataSource, this.initializeSchema, this.tablePrefix);
	}

	void validate() {
		if (this.lease.compareTo(Duration.ofSeconds(3)) < 0 || this.lease.compareTo(Duration.ofDays(1)) > 0) {
			throw new InvalidMembershipPropertyException(PREFIX + ".lease", this.lease,
					"The lease duration is out of range", "Use 3s to 1d.");
		}
		if (this.commitTimeout.compareTo(Duration.ofSeconds(1)) < 0 || this.commitTimeout.compareTo(this.lease) >= 0) {
			throw new InvalidMembershipPropertyException(PREFIX + ".commit-timeout", this.commitTimeout,
					"The commit timeout is out of range",
					"Use 1s or more. The timeout must also be shorter than '" + PREFIX + ".lease'.");
		}
		if (this.historySize < 2 || this.historySize > 1_000_000) {
			throw new InvalidMembershipPropertyException(PREFIX + ".history-size", this.historySize,
					"The history size is out of range", "Use 2 to 1000000.");
		}
		if (this.overdueAfter.compareTo(Duration.ofSeconds(1)) < 0
				|| this.overdueAfter.compareTo(Duration.ofDays(365)) > 0) {
			throw new InvalidMembershipPropertyException(PREFIX + ".overdue-after", this.overdueAfter,
					"The duration is out of range", "Use 1s to 365d.");
		}
		if (!this.tablePrefix.matches("[\\p{L}_][\\p{L}\\w.]*")) {
			throw new InvalidMembershipPropertyException(PREFIX + ".table-prefix", this.tablePrefix,
					"It is not a valid prefix for a table name",
					"Use only letters, digits and '_'. To include a schema, put the schema name and a '.' "
							+ "before the prefix.");
		}
	}

}
