package io.membership.spring.boot.autoconfigure.dashboard;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import io.membership.MemberUri;
import io.membership.Membership;
import io.membership.Ownership;
import io.membership.ViewDifference;
import org.jspecify.annotations.Nullable;

/**
 * Answers what people ask on the page, as JSON. Questions change nothing.
 */
final class DashboardQuestions {

	private static final int MOST_DIFFERENCES = 100;

	private final Membership membership;

	DashboardQuestions(Membership membership) {
		this.membership = membership;
	}

	/**
	 * Tells what a member sees differently.
	 * @param member the URI of the member
	 */
	CompletableFuture<String> differences(@Nullable String member) {
		MemberUri uri = (member != null) ? MemberUri.tryParse(member) : null;
		CompletableFuture<Optional<List<ViewDifference>>> answer = (uri != null) ? this.membership.compareWith(uri)
				: CompletableFuture.completedFuture(Optional.empty());
		return answer.thenApply(DashboardQuestions::describe);
	}

	private static String describe(Optional<List<ViewDifference>> answer) {
		List<ViewDifference> all = answer.orElse(List.of());
		Json json = new Json();
		return json.object(() -> {
			json.field("answered", answer.isPresent());
			json.field("count", all.size());
			json.array("differences", () -> all.stream().limit(MOST_DIFFERENCES).forEach((one) -> add(json, one)));
		}).toString();
	}

	private static void add(Json json, ViewDifference difference) {
		json.object(() -> {
			json.field("uri", difference.uri().toString());
			json.field("here", DashboardView.name(difference.here()));
			json.field("there", DashboardView.name(difference.there()));
			json.field("incarnationHere", difference.incarnationHere());
			json.field("incarnationThere", difference.incarnationThere());
		});
	}

	/**
	 * Tells who does some work.
	 * @param work the name of the work
	 * @param key a key of it, or nothing for the whole
	 */
	String owner(@Nullable String work, @Nullable String key) {
		Optional<MemberUri> owner = (work != null)
				? this.membership.owner(work, Objects.requireNonNullElse(key, Ownership.WHOLE)) : Optional.empty();
		Json json = new Json();
		return json.object(() -> json.field("owner", owner.map(MemberUri::toString).orElse(null))).toString();
	}

}
