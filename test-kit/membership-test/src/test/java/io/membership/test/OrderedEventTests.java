package io.membership.test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;

import io.membership.Encryption;
import io.membership.EventRejectedException;
import io.membership.MemberUri;
import io.membership.Membership;
import io.membership.MembershipBuilder;
import io.membership.MembershipCipher;
import io.membership.MembershipObserver;
import io.membership.MembershipOptions;
import io.membership.MembershipTransport;
import io.membership.PublishedEvent;
import io.membership.delivery.EventBacklog;
import io.membership.node.MembershipFacade;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests that the application's events arrive once and in order, or are reported, between
 * complete nodes.
 */
@Timeout(60)
class OrderedEventTests {

	private static final String LARGE = "x".repeat(64_000);

	@RegisterExtension
	final CapturedLog log = new CapturedLog("io.membership.delivery");

	private final MessageCluster cluster = new MessageCluster(1);

	private final Map<Membership, List<PublishedEvent>> received = new HashMap<>();

	private final Map<Membership, AtomicLong> missed = new HashMap<>();

	private final Membership publisher = start(MembershipTransport.AUTO);

	private long published;

	@AfterEach
	void stop() {
		this.cluster.close();
	}

	@Test
	void burstArrivesWithinASecond() {
		List<Membership> receivers = List.of(start(MembershipTransport.AUTO), start(MembershipTransport.AUTO));
		publish(5000);
		this.cluster.run(1);
		receivers.forEach(this::assertHasAll);
		this.cluster.run(40);
		receivers.forEach(this::assertHasAll);
		assertThat(this.log.warnings()).isEmpty();
	}

	@Test
	void eventsWithinTheRateOfGossipNeedNoConnection() {
		Membership receiver = start(MembershipTransport.AUTO);
		publishSteadily(200, 25);
		assertHasAll(receiver);
		assertThat(this.publisher.messages().statistics().connections()).isZero();
	}

	@Test
	void memberWithoutTcpGetsABurstLaterAndDelaysNobody() {
		Membership slow = start(MembershipTransport.UDP);
		Membership fast = start(MembershipTransport.AUTO);
		publish(2000);
		this.cluster.run(1);
		assertHasAll(fast);
		this.cluster.run(40);
		assertHasAll(slow);
		assertHasAll(fast);
	}

	@ParameterizedTest
	@EnumSource(names = { "AUTO", "UDP" })
	void eventOf64kBKeepsItsPlace(MembershipTransport transport) {
		Membership receiver = start(transport);
		publish(1);
		this.publisher.publish("large", LARGE);
		this.publisher.publish("last", null);
		this.cluster.run(2);
		assertThat(events(receiver)).extracting(PublishedEvent::value).containsExactly(1L, LARGE, null);
	}

	@ParameterizedTest
	@EnumSource(names = { "AUTO", "UDP" })
	void lostPacketsDoNotChangeTheOrder(MembershipTransport transport) {
		Membership receiver = start(transport);
		this.cluster.network().links(Link.LAN.withLoss(0.1));
		publishSteadily(300, 25);
		this.cluster.run(10);
		assertHasAll(receiver);
	}

	@Test
	void gossipReplacesABlockedConnection() {
		Membership receiver = start(MembershipTransport.AUTO);
		this.cluster.cutTcp(receiver, Duration.ofMinutes(1));
		publish(300);
		this.cluster.run(6);
		assertHasAll(receiver);
	}

	@Test
	void eventSurvivesTheCrashOfItsPublisher() {
		Membership first = start(MembershipTransport.AUTO);
		Membership second = start(MembershipTransport.AUTO);
		this.cluster.network().cut(this.cluster.host(this.publisher), this.cluster.host(second));
		publish(1);
		this.cluster.network().run(Duration.ofMillis(5));
		this.publisher.crash();
		this.cluster.run(2);
		assertHasAll(first);
		assertHasAll(second);
	}

	@Test
	void memberCatchesUpOnABurstAfterAnOutage() {
		start(MembershipTransport.AUTO);
		Membership receiver = start(MembershipTransport.AUTO);
		isolate(receiver);
		publish(3000);
		this.cluster.run(10);
		heal();
		assertHasAll(receiver);
	}

	/** The publisher refutes its death, and therefore begins another series. */
	@Test
	void eventsFromAnOutageOfThePublisherPrecedeItsLaterOnes() {
		Membership receiver = start(MembershipTransport.AUTO);
		start(MembershipTransport.AUTO);
		publish(1);
		this.cluster.run(1);
		isolate(this.publisher);
		publishSteadily(200, 50);
		this.cluster.network().heal();
		publishSteadily(500, 25);
		this.cluster.run(5);
		assertHasAll(receiver);
		assertPublisherBecomesIdle();
	}

	@Test
	void eventAfterAStepOfTheClockWaitsForALostOneFromBeforeIt() {
		Membership receiver = start(MembershipTransport.AUTO);
		isolate(receiver);
		publishSteadily(1, 15);
		this.cluster.network().heal();
		this.cluster.host(this.publisher).setClock(Duration.ofSeconds(-2));
		publish(1);
		this.cluster.run(3);
		assertHasAll(receiver);
	}

	/** The publisher's connection has its former URI for up to a second. */
	@Test
	void burstRightAfterAChangeOfTheAddressArrivesOnce() {
		Membership receiver = start(MembershipTransport.AUTO);
		start(MembershipTransport.UDP);
		publish(200);
		this.cluster.network().run(Duration.ofMillis(5100));
		this.publisher.reinit("h0", 3302);
		publish(200);
		this.cluster.run(10);
		assertHasAll(receiver);
	}

	@Test
	void returningMemberWithBlockedTcpCausesNoEndlessRequests() {
		start(MembershipTransport.AUTO);
		Membership receiver = start(MembershipTransport.AUTO);
		isolate(receiver);
		publishSteadily(10, 1000);
		this.cluster.network().heal();
		this.cluster.cutTcp(receiver, Duration.ofHours(1));
		this.cluster.run(15);
		assertHasAll(receiver);
		assertPublisherBecomesIdle();
		assertThat(this.log.warnings()).isEmpty();
	}

	@Test
	void newMemberNeedsNoConnectionForAnExpiredBurst() {
		start(MembershipTransport.AUTO);
		publish(500);
		assertPublisherBecomesIdle();
		long sent = this.publisher.messages().statistics().sent();
		start(MembershipTransport.AUTO);
		assertThat(this.publisher.messages().statistics().sent()).isEqualTo(sent);
	}

	@Test
	void memberSaysHowManyEventsItHasMissedInALongOutage() {
		start(MembershipTransport.AUTO);
		Membership receiver = start(MembershipTransport.AUTO);
		publish(1);
		this.cluster.run(1);
		isolate(receiver);
		publish(7);
		this.cluster.run(45);
		heal();
		assertThat(this.missed.get(receiver)).hasValue(7);
		assertThat(this.log.warnings()).singleElement().asString().contains("count=7 origins=[h0:3301]");
		publish(1);
		this.cluster.run(1);
		assertThat(numbers(receiver)).containsExactly(1L, 9L);
	}

	@Test
	void memberWithoutTcpGivesUpExpiredEvents() {
		start(MembershipTransport.AUTO);
		Membership receiver = start(MembershipTransport.UDP);
		publish(1);
		this.cluster.run(1);
		isolate(receiver);
		publish(7);
		this.cluster.run(45);
		heal();
		publish(1);
		this.cluster.run(6);
		assertThat(numbers(receiver)).containsExactly(1L, 9L);
		assertThat(this.missed.get(receiver)).hasValue(7);
	}

	/** The receiver's uptime is then shorter than the age of the first event. */
	@ParameterizedTest
	@EnumSource(names = { "AUTO", "UDP" })
	void firstEventThatExpiresDuringASuspensionIsReported(MembershipTransport transport) {
		Membership receiver = start(transport);
		this.cluster.host(receiver).suspend();
		publish(1);
		this.cluster.network().run(Duration.ofSeconds(60));
		this.cluster.host(receiver).thaw();
		this.cluster.run(15);
		publish(1);
		this.cluster.run(3);
		assertThat(numbers(receiver)).containsExactly(2L);
		assertThat(this.missed.get(receiver)).hasValue(1);
	}

	/** A Tarantool node relays a member's state without its capabilities. */
	@Test
	void largeEventReachesAMemberOfWhichOnlyATarantoolNodeHasTold() {
		startTarantoolNode();
		start(MembershipTransport.AUTO);
		this.cluster.run(20);
		VirtualHost host = this.cluster.network().host("new");
		this.cluster.network().cut(host, this.cluster.host(this.publisher));
		try (Membership newcomer = Membership.builder()
			.platform(host)
			.seeds("h1:3301")
			.encryption(this.publisher.encryption())
			.start()) {
			while (newcomer.members().size() < 4) {
				this.cluster.network().run(Duration.ofMillis(10));
			}
			newcomer.publish("large", "x".repeat(3000));
			this.cluster.run(3);
			assertThat(events(this.publisher)).extracting(PublishedEvent::name).containsExactly("large");
		}
	}

	@Test
	void tarantoolNodeDoesNotSlowABurst() {
		startTarantoolNode();
		Membership receiver = start(MembershipTransport.AUTO);
		publish(2000);
		this.cluster.run(1);
		assertHasAll(receiver);
		assertThat(backlog().waitingBytes()).isZero();
	}

	@Test
	void newMemberNeitherGetsNorAwaitsEarlierEvents() {
		start(MembershipTransport.AUTO);
		publish(500);
		this.cluster.run(1);
		Membership newcomer = start(MembershipTransport.AUTO);
		publish(1);
		this.cluster.network().run(Duration.ofMillis(50));
		assertThat(numbers(newcomer)).containsExactly(501L);
		this.cluster.run(40);
		assertThat(numbers(newcomer)).containsExactly(501L);
		assertThat(this.missed.get(newcomer)).hasValue(0);
	}

	@Test
	void newMemberReportsNoEarlierEventIfItsFirstRequestWaitsForAPause() {
		publish(1);
		this.cluster.run(1);
		Membership newcomer = start(MembershipTransport.AUTO);
		this.publisher.publish("large", LARGE);
		assertThat(this.cluster.network()
			.runUntil(() -> this.publisher.messages().statistics().sent() == 2, Duration.ofSeconds(1))).isTrue();
		this.cluster.host(newcomer).freeze();
		this.cluster.run(4);
		this.cluster.host(newcomer).thaw();
		this.cluster.run(5);
		assertThat(events(newcomer)).extracting(PublishedEvent::name).containsExactly("large");
		assertThat(this.missed.get(newcomer)).hasValue(0);
	}

	/** The second event is forwarded so late that the first could follow the start. */
	@Test
	void newMemberAwaitsNoEarlierEventOfAPublisherThatHasLeft() {
		start(MembershipTransport.AUTO);
		start(MembershipTransport.AUTO);
		publish(1);
		this.cluster.run(1);
		this.cluster.network().isolate(this.received.keySet().stream().map(this.cluster::host).toList());
		Membership newcomer = start(MembershipTransport.AUTO);
		publish(1);
		this.cluster.run(3);
		this.publisher.close();
		this.cluster.network().heal();
		this.cluster.run(10);
		assertThat(numbers(newcomer)).containsExactly(2L);
		this.cluster.run(30);
		assertThat(this.missed.get(newcomer)).hasValue(0);
	}

	/** The forwarder adds its whole pause to the age of the second event. */
	@Test
	void newMemberAwaitsAnEventThatSeemsOlderBecauseItsForwarderWasPaused() {
		Membership forwarder = start(MembershipTransport.UDP);
		Membership newcomer = start(MembershipTransport.UDP);
		isolate(newcomer);
		publish(1);
		this.cluster.network().run(Duration.ofMillis(20));
		this.cluster.host(forwarder).freeze();
		this.cluster.network().run(Duration.ofMillis(3100));
		publish(1);
		this.cluster.network().run(Duration.ofMillis(20));
		this.cluster.network().heal();
		this.cluster.network().cut(this.cluster.host(this.publisher), this.cluster.host(newcomer));
		this.cluster.host(forwarder).thaw();
		this.cluster.run(10);
		assertHasAll(newcomer);
	}

	@ParameterizedTest
	@EnumSource(names = { "AUTO", "UDP" })
	void gracefulShutdownSendsTheBacklogFirst(MembershipTransport transport) {
		Membership receiver = start(transport);
		publish(400);
		this.publisher.close();
		this.cluster.run(1);
		assertHasAll(receiver);
		assertThat(this.log.warnings()).isEmpty();
	}

	@Test
	void bothEndsReportABacklogThatOutlastsTheShutdown() {
		Membership receiver = start(MembershipTransport.UDP);
		publish(1000);
		this.publisher.close();
		this.cluster.run(40);
		assertThat(numbers(receiver)).isSorted().endsWith(1000L).hasSizeBetween(550, 650);
		assertThat(this.missed.get(receiver)).hasValue(1000 - numbers(receiver).size());
		assertThat(this.log.warnings()).anyMatch((line) -> line.startsWith("This node has left before all members"));
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void memberCountsLargeEventsThatItsPublisherCouldNotSend(boolean crashes) {
		Membership receiver = start(MembershipTransport.UDP);
		publishLarge(400, 2000);
		this.cluster.run(1);
		stopPublisher(crashes);
		this.cluster.run(60);
		assertThat(events(receiver)).hasSizeBetween(1, 399);
		assertThat(this.missed.get(receiver)).hasValue(400 - events(receiver).size());
	}

	@ParameterizedTest
	@CsvSource({ "true, 1", "true, 30", "false, 1", "false, 30" })
	void memberThatWasCutOffCountsWhatAStoppedPublisherHasSentToTheOthers(boolean crashes, int count) {
		Membership witness = start(MembershipTransport.AUTO);
		Membership receiver = start(MembershipTransport.AUTO);
		isolate(receiver);
		this.cluster.run(8);
		publishLarge(count, 2000);
		this.cluster.network().run(Duration.ofMillis(crashes ? 400 : 0));
		stopPublisher(crashes);
		heal();
		this.cluster.run(45);
		assertThat(events(witness)).hasSize(count);
		assertThat(this.missed.get(witness)).hasValue(0);
		assertThat(this.missed.get(receiver)).hasValue(count - events(receiver).size());
	}

	@Test
	void progressReportMakesNoMemberAwaitAnEventFromBeforeItsStart() {
		start(MembershipTransport.UDP);
		publishLarge(100, 2000);
		this.cluster.run(1);
		Membership newcomer = start(MembershipTransport.AUTO);
		this.publisher.crash();
		this.cluster.run(60);
		assertThat(this.missed.get(newcomer)).hasValue(0);
	}

	@Test
	void jobThatPublishesAndExitsWaitsForALateSeed() {
		Membership member = start(MembershipTransport.AUTO);
		List.of(this.publisher, member).forEach((seed) -> this.cluster.host(seed).freeze());
		this.cluster.network().locked(() -> {
			this.cluster.network()
				.after(Duration.ofMillis(1800).toNanos(),
						() -> List.of(this.publisher, member).forEach((seed) -> this.cluster.host(seed).thaw()));
			return true;
		});
		Membership job = this.cluster.start();
		job.publish("event", 1L);
		job.close();
		assertThat(numbers(member)).containsExactly(1L);
		assertThat(numbers(this.publisher)).containsExactly(1L);
		assertThat(this.log.warnings()).isEmpty();
	}

	@Test
	void jobThatFindsNoSeedWarnsWithinTheDeadline() {
		this.publisher.crash();
		Membership job = this.cluster.startWithFirstSeed();
		job.publish("event", 1L);
		Duration start = this.cluster.network().elapsed();
		job.announceLeave();
		job.close();
		assertThat(this.cluster.network().elapsed().minus(start)).isLessThan(Duration.ofSeconds(11));
		assertThat(this.log.warnings()).singleElement().asString().contains("before a seed answered: count=1");
	}

	@ParameterizedTest
	@ValueSource(strings = { "jobs:3301", "dns:///jobs:3301" })
	void onlyInstanceWithItsOwnNameAsTheSeedStopsAtOnce(String seed) {
		VirtualHost host = this.cluster.network().host("job");
		this.cluster.network().name("jobs", host);
		assertStopsAtOnce(job(host).seeds(seed));
	}

	@Test
	void onlyInstanceWhoseProvidersNameNoOtherMemberStopsAtOnce() {
		assertStopsAtOnce(job(this.cluster.network().host("job")).seedProvider(List::of)
			.seedProvider(() -> List.of(MemberUri.of("job", 3301))));
	}

	@ParameterizedTest
	@ValueSource(strings = { "jobs:3301", "dns:///jobs:3301", "unknown:3301", "dns:///unknown:3301" })
	void jobWaitsForANameThatMayLeadToAnotherMember(String seed) {
		VirtualHost host = this.cluster.network().host("job");
		this.cluster.network().name("jobs", host, this.cluster.network().host("silent"));
		assertWaitsAndWarns(job(host).seeds(seed));
	}

	@Test
	void jobWaitsWhileOneOfItsProvidersFails() {
		assertWaitsAndWarns(job(this.cluster.network().host("job")).seedProvider(List::of).seedProvider(() -> {
			throw new IllegalStateException("The database is down");
		}));
	}

	private static MembershipBuilder job(VirtualHost host) {
		return Membership.builder()
			.platform(host)
			.encryption(Encryption.of(MembershipCipher.AES_256_GCM, MessageCluster.KEY));
	}

	private void assertStopsAtOnce(MembershipBuilder job) {
		assertThat(publishAndStop(job)).isLessThan(Duration.ofSeconds(1));
		assertThat(this.log.warnings()).isEmpty();
	}

	private void assertWaitsAndWarns(MembershipBuilder job) {
		assertThat(publishAndStop(job)).isGreaterThan(Duration.ofSeconds(7));
		assertThat(this.log.warnings()).singleElement().asString().contains("before a seed answered: count=1");
	}

	private Duration publishAndStop(MembershipBuilder builder) {
		Duration start = this.cluster.network().elapsed();
		try (Membership job = builder.start()) {
			job.publish("event", 1L);
		}
		return this.cluster.network().elapsed().minus(start);
	}

	@Test
	void nodeWithoutEventsDoesNotWaitForASeed() {
		this.publisher.crash();
		Membership idle = this.cluster.startWithFirstSeed();
		Duration start = this.cluster.network().elapsed();
		idle.close();
		assertThat(this.cluster.network().elapsed().minus(start)).isLessThan(Duration.ofSeconds(1));
	}

	@Test
	void fullBacklogRejectsEventsUntilTheMembersHaveTakenThem() {
		Membership receiver = start(MembershipTransport.AUTO);
		int accepted = fillBacklog();
		assertThat(accepted).isBetween(500, 530);
		assertThatExceptionOfType(EventRejectedException.class).isThrownBy(() -> this.publisher.publish("large", LARGE))
			.withMessageContaining("32 MiB");
		this.cluster.run(10);
		assertThat(events(receiver).size()).isEqualTo(accepted);
		this.publisher.publish("large", LARGE);
	}

	@Test
	void nodeWithoutOtherMembersHasNoBacklog() {
		for (int i = 0; i < 600; i++) {
			this.publisher.publish("large", LARGE);
			this.cluster.network().run(Duration.ofMillis(10));
		}
		this.cluster.run(1);
		assertThat(backlog().waitingBytes()).isZero();
	}

	@Test
	void reservedEventIsAcceptedByAFullBacklog() {
		Membership receiver = start(MembershipTransport.AUTO);
		List<EventBacklog.Reservation> reservations = new ArrayList<>();
		assertThatExceptionOfType(EventRejectedException.class).isThrownBy(() -> {
			while (reservations.size() < 1000) {
				reservations.add(backlog().reserve("large", LARGE, 0));
			}
		});
		reservations.getFirst().add("large", LARGE);
		reservations.forEach(EventBacklog.Reservation::close);
		this.publisher.publish("large", LARGE);
		this.cluster.run(1);
		assertThat(events(receiver)).hasSize(2);
	}

	@Test
	void eventsFromBeforeTheStartAreSentAfterTheJoin() {
		Membership receiver = start(MembershipTransport.AUTO);
		this.publisher.leave();
		while (this.published < 300) {
			backlog().addEvenIfStopped("event", ++this.published);
		}
		this.cluster.run(40);
		this.publisher.start();
		this.cluster.run(3);
		assertHasAll(receiver);
	}

	@Test
	void backlogDelaysNoEventOfTheLibrary() {
		Membership receiver = start(MembershipTransport.UDP);
		publish(2000);
		this.cluster.run(3);
		for (int i = 0; i < 20; i++) {
			this.publisher.publish("membership.bus", i);
			this.publisher.publish("membership.cache", i);
		}
		this.cluster.network().run(Duration.ofMillis(100));
		assertThat(events(receiver)).filteredOn((event) -> event.name().startsWith("membership.")).hasSize(40);
	}

	private int fillBacklog() {
		int accepted = 0;
		try {
			for (; accepted < 1000; accepted++) {
				this.publisher.publish("large", LARGE);
			}
		}
		catch (EventRejectedException _) {
			// The caller checks the count
		}
		return accepted;
	}

	private Membership start(MembershipTransport transport) {
		List<PublishedEvent> events = new CopyOnWriteArrayList<>();
		AtomicLong count = new AtomicLong();
		UnaryOperator<MembershipBuilder> settings = (builder) -> builder.transport(transport)
			.observer(new MembershipObserver() {

				@Override
				public void eventsMissed(long more) {
					count.addAndGet(more);
				}

			});
		Membership node = this.cluster.start(settings);
		node.addPublishedEventListener(events::add);
		this.received.put(node, events);
		this.missed.put(node, count);
		this.cluster.run(2);
		return node;
	}

	private void startTarantoolNode() {
		this.cluster.start((builder) -> builder.options(MembershipOptions.REFERENCE));
	}

	private EventBacklog backlog() {
		return ((MembershipFacade) this.publisher).eventBacklog();
	}

	private void publish(int count) {
		for (int i = 0; i < count; i++) {
			this.publisher.publish("event", ++this.published);
		}
	}

	private void publishLarge(int count, int bytes) {
		for (int i = 0; i < count; i++) {
			this.publisher.publish("event", "x".repeat(bytes));
		}
	}

	private void stopPublisher(boolean crashes) {
		if (crashes) {
			this.publisher.crash();
		}
		else {
			this.publisher.close();
		}
	}

	private void publishSteadily(int count, int intervalMillis) {
		for (int i = 0; i < count; i++) {
			publish(1);
			this.cluster.network().run(Duration.ofMillis(intervalMillis));
		}
	}

	private void isolate(Membership node) {
		this.cluster.network().isolate(List.of(this.cluster.host(node)));
	}

	private void heal() {
		this.cluster.network().heal();
		this.cluster.run(15);
	}

	private List<PublishedEvent> events(Membership node) {
		assertThat(this.cluster.host(node).awaitListeners(Duration.ofSeconds(30))).isTrue();
		return Objects.requireNonNull(this.received.get(node));
	}

	private List<Long> numbers(Membership node) {
		return events(node).stream().map((event) -> (Long) Objects.requireNonNull(event.value())).toList();
	}

	private void assertPublisherBecomesIdle() {
		this.cluster.run(35);
		long sent = this.publisher.messages().statistics().sent();
		this.cluster.run(15);
		assertThat(this.publisher.messages().statistics().sent()).as("requests").isEqualTo(sent);
	}

	private void assertHasAll(Membership node) {
		assertThat(numbers(node)).isEqualTo(LongStream.rangeClosed(1, this.published).boxed().toList());
		assertThat(this.missed.get(node)).hasValue(0);
	}

}
