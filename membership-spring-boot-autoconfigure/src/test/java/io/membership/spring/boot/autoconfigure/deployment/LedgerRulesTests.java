package io.membership.spring.boot.autoconfigure.deployment;

import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

import io.membership.shop.Entry;
import io.membership.shop.Entry.Kind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link LedgerRules}. */
class LedgerRulesTests {

	private static final String RECEIVER = ForkedDeployment.CALLER;

	private final Ledger ledger = new Ledger();

	@Test
	void evictionMayBeRepeatedOnceForEachEarlierOneThatItHasOvertaken() {
		serve("a", 1, 2, 3, 4, 5);
		evict(5, 1, 5, 2, 5, 3, 5, 4, 5);
		assertThat(violations()).isEmpty();
	}

	@Test
	void delayedEvictionMayBeRepeatedTwiceMore() {
		serve("a", 1, 2);
		evict(1, 2, 2, 2);
		assertThat(violations()).isEmpty();
	}

	@Test
	void evictionThatArrivedFirstExplainsNoRepetition() {
		serve("a", 1, 2);
		evict(1, 2, 1, 2, 2, 2);
		assertThat(violations()).containsExactly("call 2 to a: " + RECEIVER + " has received its EVICTION 4 times");
	}

	@Test
	void evictionOfALaterCallExplainsNoRepetition() {
		serve("a", 1, 2);
		evict(1, 2, 1, 1, 1);
		assertThat(violations()).containsExactly("call 1 to a: " + RECEIVER + " has received its EVICTION 4 times");
	}

	@Test
	void evictionOfAnOverlappingCallMayHaveBeenOvertaken() {
		begin("a", 1);
		serve("a", 2);
		end(1);
		evict(1, 2, 1, 1, 1);
		assertThat(violations()).isEmpty();
	}

	@Test
	void evictionOfAnotherServerExplainsNoRepetition() {
		serve("b", 1);
		serve("a", 2);
		evict(2, 1, 2, 2, 2);
		assertThat(violations()).containsExactly("call 2 to a: " + RECEIVER + " has received its EVICTION 4 times");
	}

	@Test
	void serverAppliesItsOwnEvictionOnce() {
		serve(RECEIVER, 1);
		evict(1, 1);
		assertThat(violations()).singleElement().asString().endsWith("has received its EVICTION 2 times");
	}

	@ParameterizedTest
	@CsvSource({ "8, 8, 0", "9, 9, 1", "20, 10, 0", "20, 11, 1" })
	void delaysDoNotExplainTheRepetitionOfMostEvictions(int calls, int repeated, int violations) {
		serve("a", IntStream.rangeClosed(1, calls).toArray());
		evict(IntStream.rangeClosed(1, calls).toArray());
		evict(IntStream.rangeClosed(1, repeated).toArray());
		assertThat(violations()).hasSize(violations);
	}

	@Test
	void instanceThatReusesAPortHasNotServedTheEarlierCalls() {
		this.ledger.add("former", new Entry(Kind.READY, "host:1", "host:2"));
		serve("host:1", 1);
		this.ledger.add("later", new Entry(Kind.READY, "host:3", "host:1"));
		assertThat(violations())
			.containsExactly("call 1 to former: " + RECEIVER + " has received its EVICTION 0 times");
	}

	private void serve(String server, int... calls) {
		for (int call : calls) {
			begin(server, call);
			end(call);
		}
	}

	private void begin(String server, int call) {
		add(Kind.CALLED, call, "");
		add(Kind.ROUTED, call, server);
	}

	private void end(int call) {
		List.of(Kind.EVENT, Kind.MESSAGE, Kind.SUCCEEDED).forEach((kind) -> add(kind, call, ""));
	}

	private void evict(int... calls) {
		IntStream.of(calls).forEach((call) -> add(Kind.EVICTION, call, ""));
	}

	private void add(Kind kind, int call, String detail) {
		this.ledger.add(RECEIVER, new Entry(kind, String.valueOf(call), detail));
	}

	private List<String> violations() {
		return new LedgerRules(this.ledger, List.of(RECEIVER), Set.of()).checkCalls(1, this.ledger.calls());
	}

}
