package io.membership.spring.boot.autoconfigure.exclusive.internal.storage;

import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.JobDefinition;
import org.jspecify.annotations.Nullable;

/**
 * Records which row of the job table belongs to a method of an application. A later
 * version of the application finds its job through these records.
 * <p>
 * A binding is itself stored in the job table, so that the schema stays the same. Earlier
 * releases ignore it, because its {@code WORK_NAME} is not a valid lock name.
 *
 * @param application the hash of the application's name and profiles
 * @param method the hash of {@link JobDefinition#method()}
 * @param givenName the hash of {@link JobDefinition#givenName()}
 * @param isOnlyJob whether the application had no other scheduled job for the lock
 * @param key the key of the job's row
 * @param written when an instance last stored the binding
 */
public record JobBinding(String application, String method, String givenName, boolean isOnlyJob, String key,
		long written) {

	static final String WORK_NAME = " binding/1";

	private static final String NO_NAME = JobDefinition.hash("");

	private static final String ONLY = "only";

	public static JobBinding of(String application, JobDefinition job, boolean isOnlyJob, String key) {
		return new JobBinding(application, JobDefinition.hash(job.method()), JobDefinition.hash(job.givenName()),
				isOnlyJob, key, 0);
	}

	/** Reads the columns {@code NAME}, {@code CALLER} and {@code CREATED}. */
	static @Nullable JobBinding parse(String key, @Nullable String text, long written) {
		String[] fields = String.valueOf(text).split(" ", -1);
		return (fields.length == 4)
				? new JobBinding(fields[0], fields[1], fields[2], fields[3].equals(ONLY), key, written) : null;
	}

	public boolean isNamed() {
		return !this.givenName.equals(NO_NAME);
	}

	/**
	 * Returns whether this binding has given a row to a renamed job, so that an earlier
	 * binding no longer applies. An application keeps its own ones for a rollback.
	 * @param reader the application that looks for its jobs
	 */
	public boolean displaces(JobBinding earlier, String reader) {
		return this.key.equals(earlier.key) && this.written > earlier.written
				&& !(this.application.equals(reader) && earlier.application.equals(reader))
				&& !this.method.equals(earlier.method) && !(isNamed() && this.givenName.equals(earlier.givenName));
	}

	String id(String lockName) {
		return "binding/1 "
				+ JobDefinition.hash(String.join("\n", lockName, this.application, this.method, this.givenName));
	}

	String text() {
		return String.join(" ", this.application, this.method, this.givenName, this.isOnlyJob ? ONLY : "several");
	}

}
