package io.membership.exclusive.recipes;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.membership.spring.boot.exclusive.Exclusive;
import io.membership.spring.boot.exclusive.ExclusiveWork;
import io.membership.spring.boot.exclusive.JobRun;
import io.membership.spring.boot.exclusive.Lease;
import io.membership.spring.boot.test.AutoConfigureTestMembership;
import io.membership.spring.boot.test.TestInstance;
import io.membership.spring.boot.test.TestMesh;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.Assert;
import org.springframework.web.client.HttpClientErrorException;
import org.springframework.web.client.RestClient;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests the manual's recipe for a call that must take effect once. Each call also carries
 * the fencing token and the trigger time, so that the test can count how often a bank
 * would pay with one of those as the key.
 */
@SpringBootTest(classes = { JobInfrastructure.class, IdempotencyKeyRecipeTests.Payouts.class },
		properties = "payouts.cron=@yearly")
@AutoConfigureTestMembership
@DirtiesContext
@Tag("slow")
class IdempotencyKeyRecipeTests {

	private static final String KEY = "Idempotency-Key";

	private static final String TOKEN = "Fencing-Token";

	private static final String TRIGGER_TIME = "Trigger-Time";

	@AutoClose
	private static final Bank bank = new Bank();

	@Test
	void bankPaysOnceAfterATakeoverAndAManualRun(@Autowired TestMesh mesh, @Autowired JdbcTemplate jdbc,
			@Autowired ExclusiveWork work) throws Exception {
		jdbc.update("INSERT INTO payout VALUES (7, 100, false)");
		mesh.ownNothing();
		TestInstance holder = mesh.addInstance("b:3301");
		await().ignoreExceptions().until(() -> !work.requestRun("payouts", null).isEmpty());

		// The holder ends after the bank has paid, and before it can commit
		HttpExchange first = bank.awaitCall();
		mesh.ownAll();
		holder.kill();
		first.close();

		// The next holder repeats the run, and a proxy loses the bank's answer
		HttpExchange repeated = bank.awaitCall();
		assertThat(bank.paymentsBy(KEY)).isOne();
		assertThat(bank.paymentsBy(TRIGGER_TIME)).isOne();
		assertThat(bank.paymentsBy(TOKEN)).isEqualTo(2);
		respond(repeated, 504);
		awaitOutcomes(work, "failed", "interrupted");

		work.requestRun("payouts", null);
		respond(bank.awaitCall(), 200);
		awaitOutcomes(work, "completed", "failed", "interrupted");
		assertThat(bank.paymentsBy(KEY)).isOne();
		assertThat(bank.paymentsBy(TRIGGER_TIME)).isEqualTo(2);
		assertThat(jdbc.queryForObject("SELECT paid FROM payout", Boolean.class)).isTrue();

		// A rejected payout fails the run, but does not keep the next one from being paid
		jdbc.update("INSERT INTO payout VALUES (8, 100, false), (9, 100, false)");
		work.requestRun("payouts", null);
		respond(bank.awaitCall(), 422);
		respond(bank.awaitCall(), 200);
		awaitOutcomes(work, "failed", "completed", "failed", "interrupted");
		assertThat(jdbc.queryForList("SELECT id FROM payout WHERE NOT paid", Long.class)).hasSize(1);
	}

	private static void awaitOutcomes(ExclusiveWork work, String... latestFirst) {
		await().untilAsserted(
				() -> assertThat(work.runs("payouts")).extracting(JobRun::outcome).containsExactly(latestFirst));
	}

	private static void respond(HttpExchange call, int status) throws IOException {
		call.sendResponseHeaders(status, -1);
		call.close();
	}

	private static RestClient bankClient() {
		return RestClient.builder().baseUrl(bank.url()).requestInitializer((request) -> {
			request.getHeaders().add(TOKEN, Long.toString(Lease.current().epoch()));
			request.getHeaders().add(TRIGGER_TIME, Lease.current().triggerTime().toString());
		}).build();
	}

	/** Receives calls, and leaves the answers to the test. */
	private static final class Bank implements AutoCloseable {

		private final HttpServer server;

		private final List<Headers> received = new CopyOnWriteArrayList<>();

		private final BlockingQueue<HttpExchange> unanswered = new LinkedBlockingQueue<>();

		Bank() {
			try {
				this.server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
			}
			catch (IOException ex) {
				throw new UncheckedIOException(ex);
			}
			this.server.createContext("/payments", (call) -> {
				this.received.add(call.getRequestHeaders());
				this.unanswered.add(call);
			});
			this.server.start();
		}

		String url() {
			return "http://localhost:" + this.server.getAddress().getPort();
		}

		HttpExchange awaitCall() throws InterruptedException {
			return requireNonNull(this.unanswered.poll(1, TimeUnit.MINUTES), "The job has not called the bank");
		}

		/** Counts the payments of a bank that uses a header to recognize repetitions. */
		long paymentsBy(String header) {
			return this.received.stream().map((call) -> requireNonNull(call.getFirst(header))).distinct().count();
		}

		@Override
		public void close() {
			this.server.stop(0);
		}

	}

	static class Payouts {

		private final JdbcTemplate jdbc;

		private final TransactionTemplate transaction;

		private final RestClient bank;

		Payouts(JdbcTemplate jdbc, TransactionTemplate transaction) {
			this.jdbc = jdbc;
			this.transaction = transaction;
			this.bank = bankClient();
			jdbc.execute("CREATE TABLE IF NOT EXISTS payout (id BIGINT PRIMARY KEY, amount BIGINT, paid BOOLEAN)");
		}

		@Scheduled(cron = "${payouts.cron}")
		@Exclusive(value = "payouts", resumable = true)
		void payAll() {
			List<String> rejected = new ArrayList<>();
			for (Map<String, Object> payout : this.jdbc.queryForList("SELECT id, amount FROM payout WHERE NOT paid")) {
				if (!Lease.current().isValid()) {
					return;
				}
				try {
					pay(payout);
				}
				catch (HttpClientErrorException ex) {
					rejected.add(payout.get("id") + ": " + ex.getStatusCode());
				}
			}
			Assert.state(rejected.isEmpty(), "The bank has rejected these payouts: " + rejected);
		}

		private void pay(Map<String, Object> payout) {
			this.bank.post()
				.uri("/payments")
				.header("Idempotency-Key", "payout-" + payout.get("id"))
				.body(payout)
				.retrieve()
				.toBodilessEntity();
			this.transaction.executeWithoutResult(
					(status) -> this.jdbc.update("UPDATE payout SET paid = true WHERE id = ?", payout.get("id")));
		}

	}

}
