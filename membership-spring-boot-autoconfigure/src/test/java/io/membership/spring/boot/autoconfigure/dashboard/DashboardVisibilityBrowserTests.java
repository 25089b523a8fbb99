package io.membership.spring.boot.autoconfigure.dashboard;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;

import io.membership.MemberUri;
import io.membership.diagnostics.KeyAssignment;
import io.membership.diagnostics.KeyAssignment.Participant;
import io.membership.spring.boot.autoconfigure.discovery.internal.balancing.LoadBalancerShareReporter;
import io.membership.spring.boot.autoconfigure.discovery.internal.balancing.LoadBalancerShareReporter.InstanceShare;
import io.membership.spring.boot.autoconfigure.internal.ShardedJobReporter;
import io.membership.spring.boot.exclusive.ExclusiveWork;
import io.membership.spring.boot.exclusive.JobRun;
import io.membership.spring.boot.exclusive.JobStatus;
import io.membership.spring.boot.exclusive.WorkStatus;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.WebElement;

import org.springframework.boot.WebApplicationType;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Primary;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

/**
 * Tests that the dashboard hides nothing on a desktop, a tablet and a phone: no part of a
 * text or list, no active filter, and not the focus.
 */
@ParameterizedClass
@ValueSource(ints = { 1280, 800, 390 })
@Timeout(120)
@Tag("slow")
class DashboardVisibilityBrowserTests {

	private static final MemberUri DEAD = StubCluster.uri(5);

	private static final MemberUri VERBOSE = StubCluster.uri(12);

	private static final Instant ACQUIRED = Instant.parse("2020-06-15T12:00:00Z");

	private static final AtomicReference<List<WorkStatus>> locks = new AtomicReference<>(List.of());

	private static final AtomicReference<List<ShardedJobReporter.Job>> shards = new AtomicReference<>(List.of());

	@AutoClose
	private static HeadlessBrowser browser;

	@AutoClose
	private static StubCluster cluster;

	@AutoClose
	private static ConfigurableApplicationContext application;

	@Parameter
	private int width;

	@BeforeAll
	static void start() {
		browser = HeadlessBrowser.start();
		cluster = new StubCluster();
		application = DashboardApplication.start(WebApplicationType.SERVLET, Features.class, cluster);
		cluster.grow(11);
		cluster.add(VERBOSE,
				Map.of("zone", "zone".repeat(35), "discovery",
						Map.of("s", "service".repeat(20), "p", 9090L, "v", "1.4.2+" + "0123456789abcdef".repeat(8))),
				null);
		cluster.suspect(DEAD);
		cluster.declareDead(DEAD);
	}

	@BeforeEach
	void openWithoutJobs() {
		locks.set(List.of());
		shards.set(List.of());
		browser.emulate(this.width);
		open();
	}

	@Test
	void longTextsWrap() {
		tile(VERBOSE).click();
		find("#search").sendKeys("x".repeat(150));
		awaitText("#nobody", "xxx");
		assertThat(cutTexts()).isEmpty();
	}

	@Test
	void longDetailsLeaveTheLinksAndTheChangesVisible() {
		tile(VERBOSE).click();
		awaitText("#selected", "zonezone");
		assertThat(browser
			.run("""
					return Array.from(document.querySelectorAll('#selected .links > :not([hidden]), #changes .change'))
						.filter((node) => {
							node.scrollIntoView({ block: 'center' });
							const box = node.getBoundingClientRect();
							return !node.contains(document.elementFromPoint(box.left + box.width / 2, box.top + box.height / 2));
						}).map((node) => node.textContent);"""))
			.isEqualTo(List.of());
		assertThat(find("#changes").getRect().getHeight()).isGreaterThan(90);
		assertThat(browser.run("""
				const timeline = document.querySelector('.timeline');
				return innerWidth > 960 || timeline.scrollHeight <= timeline.clientHeight;"""))
			.as("a narrow window needs no scrolling within the card")
			.isEqualTo(true);
	}

	@Test
	void emptyResultNamesEachFilter() {
		find(".counts [data-status=dead]").click();
		find("#search").sendKeys("node-2.");
		for (String selector : List.of("#matching", "#nobody", "#quiet")) {
			awaitText(selector, "the search \"node-2.\" and the status \"dead\"");
		}
	}

	@Test
	void selectedMemberShowsItsChangesDespiteAFilter() {
		browser.driver().findElement(By.xpath("//h3/button[.='orders']")).click();
		tile(DEAD).click();
		awaitText("#changes", "did not refute the suspicion");
	}

	@Test
	void statusFilterBringsItsMembersIntoView() {
		find(".counts [data-status=dead]").click();
		awaitText("#first-matches button", DEAD.toString());
		assertThat(isInView(find("#first-matches button"))).isTrue();
	}

	@Test
	void searchShowsItsOtherMatches() {
		find("#search").sendKeys("alive");
		awaitText("#more-matches", "Show the other 6");
		find("#more-matches").click();
		assertThat(browser.visibleTexts("#first-matches button")).hasSize(11);
		assertFocusIsVisible();
	}

	@Test
	void searchFindsAnHttpAddress() {
		for (String address : List.of("node-12.example.com:9090", "http://node-12.example.com:9090/orders?id=1")) {
			open();
			find("#search").sendKeys(address, Keys.ENTER);
			awaitText("#selected", VERBOSE.toString());
			awaitText("#matching", "1 member matches");
		}
	}

	@Test
	void cutListOfCallsOffersTheRest() {
		awaitText("#more-shares", "Show all 14 instances");
		find("#more-shares button").click();
		assertThat(browser.visibleTexts("#shares li")).hasSize(14);
		assertThat(browser.run("return shares.scrollHeight <= shares.clientHeight")).isEqualTo(true);
	}

	@Test
	void lockShowsSinceWhenItHasNoHolder() {
		showLock(DEAD.toString());
		open();
		awaitText("td.holder", "epoch 1 since 15/06/2020");
		showLock(null);
		awaitText("td.holder", "no holder since");
		assertThat(find("td.holder span").getText()).doesNotContain("/2020");
		open();
		awaitText("td.holder", DEAD + " is dead since");
		assertThat(find("td.holder span").getText()).isEqualTo("no holder");
	}

	@Test
	void lookupNamesTheHolderOfALock() {
		showLock(StubCluster.uri(2).toString());
		for (String name : List.of("restock", "stock.refill")) {
			open();
			find("#work").sendKeys(name, Keys.ENTER);
			awaitText("#owner", StubCluster.uri(2) + " holds the lock \"restock\"");
		}
	}

	@Test
	void focusStaysVisibleWhileARowOpensAndClosesTheDetails() {
		WebElement row = find("#rows tr:nth-child(11) button");
		row.sendKeys(Keys.ENTER);
		assertThat(isInView(find("#selected"))).isTrue();
		assertFocusIsVisible();
		focused().sendKeys(Keys.ESCAPE);
		assertThat(focused()).isEqualTo(row);
		assertFocusIsVisible();
	}

	@Test
	void focusMovesIntoATableThatIsNoLongerEmpty() {
		find("#search").sendKeys("nobody");
		awaitText("#nobody", "nobody");
		find("#reset").click();
		assertThat(focused().getText()).isEqualTo(StubCluster.SELF.toString());
		assertFocusIsVisible();
	}

	@Test
	void sectionTakesTheFocusOfARemovedMember() {
		MemberUri uri = StubCluster.uri(13);
		cluster.add(uri, Map.of(), null);
		awaitText("#rows", uri.toString());
		browser.run("arguments[0].focus()", tile(uri));
		cluster.remove(uri);
		await().until(() -> "mesh".equals(browser.run("return document.activeElement.className")));
	}

	@Test
	void focusStaysOnASearchResultWhenAnotherSortsBeforeIt() {
		find("#search").sendKeys("dead");
		awaitText("#first-matches button", DEAD.toString());
		browser.run("arguments[0].focus()", find("#first-matches button"));
		MemberUri first = MemberUri.of("a.example.com", 3301);
		cluster.add(first, Map.of(), null);
		try {
			cluster.declareDead(first);
			awaitText("#first-matches button:first-child", first.toString());
			assertThat(focused().getText()).endsWith(DEAD.toString());
		}
		finally {
			cluster.remove(first);
		}
	}

	@Test
	void pageIsStaleUntilItHasDrawnTheNewStateAndKeepsTheFocus() {
		browser.run("arguments[0].focus()", tile(DEAD));
		// The next stream stays silent, and no animation frame is drawn, as in a hidden
		// tab
		browser
			.run("""
					const schedule = setTimeout;
					window.setTimeout = (task, delay, ...rest) => schedule(task, (task.name === 'connect') ? 0 : delay, ...rest);
					window.requestAnimationFrame = () => {};
					window.EventSource = class extends EventTarget {
						constructor() { super(); window.stream = this; }
						close() {}
					};""");
		DashboardEventStream stream = application.getBean(DashboardEventStream.class);
		stream.stop();
		stream.start();
		await().until(() -> browser.run("return window.stream && true") != null);
		browser.run("stream.onopen?.()");
		assertThat(find("#connection").getText()).startsWith("stale since");

		String send = "stream.dispatchEvent(new MessageEvent(arguments[0], { data: arguments[1] }))";
		browser.run(send, "state", stream.state().replace("\"status\":\"dead\"", "\"status\":\"left\""));
		assertThat(browser.visibleTexts("#connection, .counts [data-status=left] b")).containsExactly("live", "1");
		assertThat(focused()).isEqualTo(tile(DEAD));

		browser.run("Object.defineProperty(document, 'hidden', { value: true })");
		browser.run(send, "change", stream.state());
		assertThat(browser.driver().getTitle()).startsWith("11/12 alive");
	}

	@Test
	void lookupAndPanelExplainWhyAKeyHasNoOwner() {
		MemberUri suspect = StubCluster.uri(6);
		List<Participant> owners = List.of(new Participant(suspect, 1, false));
		shards.set(List
			.of(new ShardedJobReporter.Job("carts", new KeyAssignment(owners, true, false), 0, 0, Duration.ZERO, 0)));
		cluster.suspect(suspect);
		try {
			open();
			awaitText("#shards .mark", "Owner suspected");
			find("#work").sendKeys("carts", Keys.TAB, "alice", Keys.ENTER);
			awaitText("#owner", "This key has no owner now. The keys of " + suspect + " move unless");
			assertThat(cutTexts()).isEmpty();
		}
		finally {
			cluster.refute(suspect);
		}
	}

	@Test
	void membersWithoutAnUptimeComeLastInBothDirections() {
		for (String first : List.of("node-1.", "node-11.")) {
			find("[data-sort=started]").click();
			awaitText("#rows tr:first-child", first);
			assertThat(browser.visibleTexts("#rows tr:nth-last-child(-n+2) button")).containsExactly(DEAD.toString(),
					VERBOSE.toString());
		}
	}

	@Test
	void durationsStopWhileThePageIsStale() {
		DashboardEventStream stream = application.getBean(DashboardEventStream.class);
		stream.stop();
		try {
			awaitText("#connection", "stale since");
			browser.run("const real = Date.now; Date.now = () => real() + 3 * 86400000;");
			tile(DEAD).click();
			assertThat(find("#selected").getText()).containsPattern("dead for \\d+ (s|min)");
		}
		finally {
			stream.start();
		}
	}

	@Test
	void shardedJobShowsItsOwnersAsTextAndOffersTheRest() {
		String name = "<i>" + "rooms".repeat(11);
		List<Participant> owners = IntStream.rangeClosed(1, 12)
			.mapToObj((number) -> new Participant(StubCluster.uri(number), (number == 1) ? 9 : 1, number == 5))
			.toList();
		shards.set(List
			.of(new ShardedJobReporter.Job(name, new KeyAssignment(owners, true, false), 7, 0, Duration.ZERO, 2)));
		open();
		awaitText("#shards h3", name);
		assertThat(browser.visibleTexts("#shards .owners li")).hasSize(9)
			.endsWith("and 4 more")
			.first()
			.asString()
			.contains("45.0 %", StubCluster.SELF.toString(), "7 keys in memory");
		assertThat(browser.visibleTexts("#shards .mark")).containsExactly("Handover waits", "Calls wait");
		find("#more-owners button").click();
		assertThat(browser.visibleTexts("#shards .owners li")).hasSize(12);
		assertThat(cutTexts()).isEmpty();
		find("#work").sendKeys(name, Keys.ENTER);
		awaitText("#owner", "Enter a key");
	}

	private static void showLock(String holder) {
		JobRun run = new JobRun("job", ACQUIRED, "schedule", 1, 0, DEAD.toString(), 1, ACQUIRED, ACQUIRED, "completed",
				null, true);
		locks.set(List.of(new WorkStatus("restock", holder, 1, ACQUIRED, "new", null, "",
				List.of(new JobStatus("stock.refill", null, null, false, false, false, run)))));
	}

	private static void open() {
		browser.driver().get(DashboardApplication.url(application) + "/membership");
		awaitText(".counts [data-status=dead] b", "1");
		awaitText("#shares", "%");
	}

	private static void awaitText(String selector, String text) {
		await().pollInterval(Duration.ofMillis(30))
			.untilAsserted(() -> assertThat(String.join("", browser.visibleTexts(selector))).contains(text));
	}

	/** Returns the texts that are wider than their card or tile, or than the window. */
	private static List<?> cutTexts() {
		return (List<?>) browser.run("""
				return Array.from(document.querySelectorAll('html, section, .tile, #selected, #sharded'))
					.filter((node) => node.scrollWidth > node.clientWidth + 1)
					.map((node) => node.textContent.slice(0, 100));""");
	}

	private static void assertFocusIsVisible() {
		assertThat(focused().getTagName()).isNotEqualTo("body");
		assertThat(isInView(focused())).isTrue();
	}

	private static boolean isInView(WebElement element) {
		return (Boolean) browser.run("""
				const box = arguments[0].getBoundingClientRect();
				return box.height > 0 && box.top > -1 && box.bottom < innerHeight + 1;""", element);
	}

	private static WebElement focused() {
		return browser.driver().switchTo().activeElement();
	}

	private static WebElement tile(MemberUri uri) {
		return find(".tile[title^='" + uri + ",']");
	}

	private static WebElement find(String selector) {
		return browser.driver().findElement(By.cssSelector(selector));
	}

	@Import(DashboardApplication.class)
	static class Features {

		@Bean
		ExclusiveWork work() {
			ExclusiveWork work = mock();
			given(work.status()).willAnswer((_) -> locks.get());
			return work;
		}

		@Bean
		ShardedJobReporter shardedJobs() {
			return shards::get;
		}

		@Bean
		@Primary
		LoadBalancerShareReporter shares() {
			LoadBalancerShareReporter shares = mock();
			given(shares.isEnabled()).willReturn(true);
			given(shares.services()).willReturn(List.of("orders"));
			given(shares.sharesOf("orders")).willReturn(CompletableFuture.completedFuture(IntStream.range(0, 14)
				.mapToObj((port) -> new InstanceShare("orders:" + port, 1.0 / 14, null, "full share"))
				.toList()));
			return shares;
		}

	}

}
