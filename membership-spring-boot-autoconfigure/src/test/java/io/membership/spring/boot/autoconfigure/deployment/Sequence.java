package io.membership.spring.boot.autoconfigure.deployment;

import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;

import io.membership.shop.Entry.Kind;
import io.membership.shop.Revision;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Takes a deployment under load through steps in a random order, and checks the ledger
 * after each step. The seed decides the order, and which instances are restarted or
 * killed. It does not decide the timing.
 */
final class Sequence {

	private static final int SIZE = 2;

	private static final int CALLS_PER_SECOND = 5;

	private static final SecureRandom KEYS = new SecureRandom();

	private final ForkedDeployment deployment;

	private final Ledger ledger;

	private final long seed;

	private final Random random;

	private String stage = "START";

	private int checkedCalls;

	private int checkedRuns;

	private int revision;

	private boolean hasKilled;

	Sequence(ForkedDeployment deployment, long seed) {
		this.deployment = deployment;
		this.ledger = deployment.ledger();
		this.seed = seed;
		// The first values of Random are similar for consecutive seeds
		this.random = new Random(new SplittableRandom(seed).nextLong());
	}

	/** Starts the caller, the instances and the load. */
	void start() throws IOException {
		log("starting");
		this.deployment.startCaller(newKey());
		this.deployment.scaleTo(SIZE);
		awaitDiscovery();
		this.deployment.startLoad(CALLS_PER_SECOND);
		await().until(() -> this.ledger.calls() > LedgerRules.JOINING_CALLS);
		check(Set.of());
	}

	/** Runs a rollout that replaces instances of the latest release. */
	void upgrade() throws IOException {
		this.stage = "UPGRADE";
		this.deployment.rollOut();
		check(Set.of());
	}

	/** Runs the steps in a random order, and stops the load. */
	void run(List<Step> steps) throws IOException {
		List<Step> shuffled = new ArrayList<>(steps);
		Collections.shuffle(shuffled, this.random);
		log("next are " + shuffled);
		for (Step step : shuffled) {
			this.stage = step.name();
			perform(step);
		}
		this.stage = "END";
		this.deployment.stopLoad();
		checkCalls(rules(Set.of()));
		log("%d calls, of which %d ended during a shutdown and %d failed as allowed; %d job runs".formatted(
				this.checkedCalls, this.ledger.all(Kind.FINISHED_LATE).size(), this.ledger.all(Kind.FAILED).size(),
				this.checkedRuns));
	}

	private void perform(Step step) throws IOException {
		String chosen = this.deployment.instances().get(this.random.nextInt(SIZE));
		switch (step) {
			case ROLL_OUT -> this.deployment.rollOut();
			case SCALE_OUT_AND_IN -> {
				this.deployment.scaleTo(SIZE + 1);
				check(Set.of());
				this.deployment.scaleTo(SIZE);
			}
			case RESTART -> this.deployment.restart(chosen);
			case KILL -> {
				this.hasKilled = true;
				this.deployment.kill(chosen);
			}
			case ROTATE_KEY -> rotateKey();
			case REFRESH -> refresh();
		}
		check((step == Step.KILL) ? Set.of(chosen) : Set.of());
	}

	/** Uses force only after a kill, because a dead member may still be running. */
	private void rotateKey() throws IOException {
		String key = newKey();
		this.deployment.caller().rotateKey(key, this.hasKilled);
		this.deployment.storeKey(key);
	}

	private void refresh() throws IOException {
		this.revision++;
		this.deployment.caller().setPropertyEverywhere(Revision.PROPERTY, String.valueOf(this.revision));
		awaitRevision(Kind.REVISION_SET);
		this.deployment.caller().refreshEverywhere();
		awaitRevision(Kind.REVISION_APPLIED);
	}

	private void awaitRevision(Kind kind) throws IOException {
		List<String> receivers = receivers();
		await().untilAsserted(() -> assertThat(this.ledger.about(kind, this.revision)).as(describe(kind.name()))
			.extracting(Ledger.Line::instance)
			.containsAll(receivers));
	}

	/**
	 * Checks everything since the previous check, while the load continues. The next step
	 * therefore cannot stop an instance that still has to receive something.
	 */
	private void check(Set<String> killed) throws IOException {
		awaitDiscovery();
		int runsAfterStep = this.deployment.caller().jobRuns().size();
		LedgerRules rules = rules(killed);
		checkCalls(rules);
		List<Long> runs = await().alias(describe("the job runs again"))
			.until(this.deployment.caller()::jobRuns, (triggers) -> triggers.size() > runsAfterStep);
		assertThat(rules.checkJobRuns(runs.subList(Math.max(0, this.checkedRuns - 1), runs.size())))
			.as(describe("job runs"))
			.isEmpty();
		this.checkedRuns = runs.size();
		log("the ledger is clean up to call " + this.checkedCalls);
	}

	private void checkCalls(LedgerRules rules) {
		int first = this.checkedCalls + 1;
		int last = this.ledger.calls();
		await().untilAsserted(() -> assertThat(rules.checkCalls(first, last)).as(describe("calls")).isEmpty());
		this.checkedCalls = last;
	}

	private void awaitDiscovery() throws IOException {
		List<String> instances = this.deployment.instances();
		await().untilAsserted(
				() -> assertThat(this.deployment.caller().discoveredAddresses()).as(describe("discovered instances"))
					.map(this.ledger::instanceAt)
					.containsExactlyInAnyOrderElementsOf(instances));
	}

	private LedgerRules rules(Set<String> killed) throws IOException {
		return new LedgerRules(this.ledger, receivers(), killed);
	}

	private List<String> receivers() throws IOException {
		List<String> receivers = new ArrayList<>(this.deployment.instances());
		receivers.add(ForkedDeployment.CALLER);
		return receivers;
	}

	private void log(String text) {
		System.out.println(describe(text));
	}

	private String describe(String text) {
		return "Seed " + this.seed + ", " + this.stage + ": " + text;
	}

	private static ConditionFactory await() {
		return Awaitility.await().atMost(Duration.ofSeconds(90)).pollInterval(Duration.ofMillis(500));
	}

	private static String newKey() {
		byte[] key = new byte[32];
		KEYS.nextBytes(key);
		return "base64:" + Base64.getEncoder().encodeToString(key);
	}

}
