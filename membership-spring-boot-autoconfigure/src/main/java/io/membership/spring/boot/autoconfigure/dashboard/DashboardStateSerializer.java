package io.membership.spring.boot.autoconfigure.dashboard;

import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import io.membership.Evidence;
import io.membership.Member;
import io.membership.MemberRemovedEvent;
import io.membership.MemberStatus;
import io.membership.MemberStatusChangedEvent;
import io.membership.MemberUri;
import io.membership.MembershipEvent;
import io.membership.Stranger;
import io.membership.spring.boot.autoconfigure.discovery.internal.metadata.ServiceDescription;
import io.membership.spring.boot.autoconfigure.internal.LibraryBuild;
import io.membership.spring.boot.history.MembershipChange;
import org.jspecify.annotations.Nullable;

/**
 * Serializes members and status changes to the JSON that the dashboard reads. Of a
 * member's payload, only the zone and the service description are exposed. Thread-safe.
 */
final class DashboardStateSerializer {

	/**
	 * Text that members supply is truncated to this length, so that it fits on one line.
	 */
	private static final int MAX_TEXT_LENGTH = 64;

	private final String clusterName;

	private final String zoneKey;

	/**
	 * The time of each member's last status change, if this node observed the change.
	 */
	private final Map<MemberUri, Instant> statusSince = new ConcurrentHashMap<>();

	DashboardStateSerializer(String clusterName, String zoneKey) {
		this.clusterName = clusterName;
		this.zoneKey = zoneKey;
	}

	void recordEvent(MembershipEvent event, Instant now) {
		if (event instanceof MemberStatusChangedEvent change) {
			this.statusSince.put(change.member().uri(), now);
		}
		else if (event instanceof MemberRemovedEvent removal) {
			this.statusSince.remove(removal.member().uri());
		}
	}

	/**
	 * Serializes the full state or an incremental update.
	 * @param removed the removed members, or {@code null} for the full state
	 * @param diagnostics this node's diagnostics, or {@code null} if they are unchanged
	 */
	String serialize(MemberUri self, Instant now, Collection<Member> members, @Nullable List<MemberUri> removed,
			List<MembershipChange> changes, @Nullable NodeDiagnostics diagnostics) {
		JsonWriter json = new JsonWriter();
		return json.object(() -> {
			json.field("self", self.toString());
			json.field("now", now.toEpochMilli());
			if (removed == null) {
				json.field("clusterName", this.clusterName);
				json.field("version", LibraryBuild.VERSION);
				json.field("commit", LibraryBuild.COMMIT);
			}
			json.array("members", () -> members.forEach((member) -> add(json, member)));
			if (removed != null) {
				json.array("removed", () -> removed.forEach((uri) -> json.value(uri.toString())));
			}
			json.array("changes", () -> changes.forEach((change) -> add(json, change)));
			if (diagnostics != null) {
				json.object("outlook", () -> add(json, diagnostics));
			}
		}).toString();
	}

	private void add(JsonWriter json, Member member) {
		Instant since = this.statusSince.get(member.uri());
		ServiceDescription service = ServiceDescription.of(member);
		json.object(() -> {
			json.field("uri", member.uri().toString());
			json.field("status", member.status().displayName());
			json.field("incarnation", member.incarnation());
			json.field("zone", zone(member));
			json.field("rtt", millis(member.roundTripTime()));
			json.field("via", (member.via() != null) ? member.via().toString() : null);
			json.field("since", (since != null) ? since.toEpochMilli() : null);
			if (service != null) {
				add(json, member, service);
			}
		});
	}

	private static void add(JsonWriter json, Member member, ServiceDescription service) {
		Instant started = ServiceDescription.startTimeOf(member);
		json.field("service", truncate(service.service()));
		json.field("version", (service.version() != null) ? truncate(service.version()) : null);
		json.field("started", (started != null) ? started.toEpochMilli() : null);
		json.field("application", url(service.application(member.uri()).link()));
		json.field("actuator", url(service.actuator(member.uri()).link()));
	}

	private static @Nullable String url(@Nullable URI uri) {
		return (uri != null) ? uri.toASCIIString() : null;
	}

	private @Nullable String zone(Member member) {
		Object zone = member.payload().get(this.zoneKey);
		if (zone == null) {
			zone = ServiceDescription.zoneOf(member);
		}
		if (!(zone instanceof String) && !(zone instanceof Number)) {
			return null;
		}
		return truncate(zone.toString());
	}

	private static String truncate(String text) {
		return (text.length() <= MAX_TEXT_LENGTH) ? text : text.substring(0, MAX_TEXT_LENGTH - 1) + '\u2026';
	}

	private static @Nullable Double millis(@Nullable Duration duration) {
		return (duration != null) ? Math.round(duration.toNanos() / 1e3) / 1e3 : null;
	}

	private static void add(JsonWriter json, MembershipChange change) {
		json.object(() -> {
			json.field("id", change.id());
			json.field("at", change.timestamp().toEpochMilli());
			json.field("uri", change.uri().toString());
			json.field("from", name(change.from()));
			json.field("to", name(change.to()));
			json.object("evidence", () -> add(json, change.evidence()));
			json.field("service", (change.service() != null) ? truncate(change.service()) : null);
		});
	}

	private static void add(JsonWriter json, NodeDiagnostics diagnostics) {
		json.field("agreeing", diagnostics.agreeing());
		json.array("differing", () -> diagnostics.differing().forEach((uri) -> json.value(uri.toString())));
		json.field("duplicate", diagnostics.duplicateUri());
		json.field("unanswered", millis(diagnostics.unansweredFor()));
		json.array("tcp", () -> diagnostics.byTcp().forEach((uri) -> json.value(uri.toString())));
		json.array("strangers", () -> diagnostics.nonMembers().forEach((nonMember) -> add(json, nonMember)));
		json.field("encrypted", diagnostics.encrypted());
	}

	private static void add(JsonWriter json, Stranger nonMember) {
		json.object(() -> {
			json.field("uri", nonMember.uri().toString());
			json.field("reason", nonMember.reason().displayName());
			json.field("mesh", (nonMember.mesh() != null) ? truncate(nonMember.mesh()) : null);
			json.field("datagrams", nonMember.datagrams());
			json.field("last", nonMember.lastHeard().toEpochMilli());
		});
	}

	private static void add(JsonWriter json, Evidence evidence) {
		json.field("summary", evidence.toString());
		json.field("cause", evidence.cause().displayName());
		json.field("reporter", (evidence.reporter() != null) ? evidence.reporter().toString() : null);
		json.field("restarted", evidence.restarted());
		json.field("helpers", evidence.helpersAsked());
		json.field("suspected", millis(evidence.suspectedFor()));
		json.array("accusers", () -> evidence.accusers().forEach((uri) -> json.value(uri.toString())));
		json.array("refused", () -> evidence.refused().forEach((uri) -> json.value(uri.toString())));
	}

	static @Nullable String name(@Nullable MemberStatus status) {
		return (status != null) ? status.displayName() : null;
	}

}
