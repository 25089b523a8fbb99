package io.membership.spring.boot.autoconfigure.dashboard;

import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import io.membership.MemberUri;
import io.membership.Membership;
import io.membership.Ownership;
import io.membership.ViewDifference;
import io.membership.spring.boot.autoconfigure.discovery.internal.balancing.LoadBalancerShareReporter;
import io.membership.spring.boot.exclusive.ExclusiveWork;
import io.membership.spring.boot.exclusive.JobRun;
import io.membership.spring.boot.exclusive.JobStatus;
import io.membership.spring.boot.exclusive.WorkStatus;
import org.jspecify.annotations.Nullable;

/**
 * Answers the dashboard's read-only queries with JSON. The queries cover the cluster-wide
 * locks, the differences between two member lists, the member that owns a job, and how
 * the load balancer distributes calls.
 */
final class DashboardQueryHandler {

	private static final int MAX_DIFFERENCES = 100;

	private final Membership membership;

	private final Iterable<ExclusiveWork> exclusive;

	private final @Nullable LoadBalancerShareReporter shareReporter;

	DashboardQueryHandler(Membership membership, Iterable<ExclusiveWork> exclusive,
			@Nullable LoadBalancerShareReporter shareReporter) {
		this.membership = membership;
		this.exclusive = exclusive;
		this.shareReporter = shareReporter;
	}

	/**
	 * Describes each cluster-wide lock and the jobs that the lock protects. This method
	 * does not query the database.
	 * <p>
	 * The dashboard page polls for this data. Pushing the data would take one event for
	 * each run of a job, which is too much traffic for a frequent job.
	 */
	String exclusive() {
		JsonWriter json = new JsonWriter();
		return json
			.object(() -> json.array("works",
					() -> this.exclusive.forEach((work) -> work.status().forEach((lock) -> addLock(json, lock)))))
			.toString();
	}

	private static void addLock(JsonWriter json, WorkStatus lock) {
		json.object(() -> {
			json.field("work", lock.work());
			json.field("holder", lock.holder());
			json.field("epoch", lock.epoch());
			json.field("since", millis(lock.since()));
			json.field("reason", lock.reason());
			json.field("next", lock.next());
			json.field("waiting", lock.waiting());
			json.array("jobs", () -> lock.jobs().forEach((job) -> addJob(json, job)));
		});
	}

	private static void addJob(JsonWriter json, JobStatus job) {
		json.object(() -> {
			json.field("name", job.name());
			json.field("schedule", job.schedule());
			json.field("due", millis(job.due()));
			json.field("overdue", job.overdue());
			json.field("interrupted", job.interrupted());
			json.field("requested", job.requested());
			JobRun run = job.lastRun();
			if (run != null) {
				json.object("lastRun", () -> addRun(json, run));
			}
		});
	}

	private static void addRun(JsonWriter json, JobRun run) {
		json.field("outcome", run.outcome());
		json.field("reason", run.reason());
		json.field("attempt", run.attempt());
		json.field("holder", run.holder());
		json.field("start", millis(run.start()));
		json.field("end", millis(run.end()));
	}

	private static @Nullable Long millis(@Nullable Instant time) {
		return (time != null) ? time.toEpochMilli() : null;
	}

	/**
	 * Compares this node's member list with the list of another member.
	 * @param member the URI of the other member
	 */
	CompletableFuture<String> differences(@Nullable String member) {
		MemberUri uri = (member != null) ? MemberUri.tryParse(member) : null;
		CompletableFuture<Optional<List<ViewDifference>>> result = (uri != null) ? this.membership.compareWith(uri)
				: CompletableFuture.completedFuture(Optional.empty());
		return result.thenApply(DashboardQueryHandler::describe);
	}

	private static String describe(Optional<List<ViewDifference>> result) {
		List<ViewDifference> all = result.orElse(List.of());
		JsonWriter json = new JsonWriter();
		return json.object(() -> {
			json.field("answered", result.isPresent());
			json.field("count", all.size());
			json.array("differences",
					() -> all.stream().limit(MAX_DIFFERENCES).forEach((difference) -> add(json, difference)));
		}).toString();
	}

	private static void add(JsonWriter json, ViewDifference difference) {
		json.object(() -> {
			json.field("uri", difference.uri().toString());
			json.field("here", DashboardStateSerializer.name(difference.here()));
			json.field("there", DashboardStateSerializer.name(difference.there()));
			json.field("incarnationHere", difference.incarnationHere());
			json.field("incarnationThere", difference.incarnationThere());
		});
	}

	/**
	 * Looks up the member that is currently responsible for a job, or for one key of a
	 * job that is split by key.
	 * @param key the key, or {@code null} for the owner of the whole job
	 */
	String owner(@Nullable String jobName, @Nullable String key) {
		Optional<MemberUri> owner = (jobName != null)
				? this.membership.owner(jobName, Objects.requireNonNullElse(key, Ownership.WHOLE)) : Optional.empty();
		JsonWriter json = new JsonWriter();
		return json.object(() -> json.field("owner", owner.map(MemberUri::toString).orElse(null))).toString();
	}

	/**
	 * Returns how the load balancer divides the calls to a service among the service's
	 * instances. If the requested service is unknown, the result describes the first
	 * known service.
	 */
	CompletableFuture<String> callShares(@Nullable String requestedService) {
		if (this.shareReporter == null || !this.shareReporter.isEnabled()) {
			return CompletableFuture.completedFuture("{}");
		}
		List<String> services = this.shareReporter.services();
		String service = (requestedService != null && services.contains(requestedService)) ? requestedService
				: services.stream().findFirst().orElse("");
		JsonWriter json = new JsonWriter();
		return this.shareReporter.sharesOf(service).thenApply((instanceShares) -> json.object(() -> {
			json.array("services", () -> services.forEach(json::value));
			json.field("service", service);
			json.array("instances", () -> instanceShares.forEach((share) -> json.object(() -> {
				json.field("instance", share.instance());
				json.field("calls", share.calls());
				json.field("keys", share.keys());
				json.field("reason", share.reason());
			})));
		}).toString());
	}

}
