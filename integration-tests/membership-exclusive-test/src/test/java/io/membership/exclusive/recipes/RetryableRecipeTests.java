package io.membership.exclusive.recipes;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

import io.membership.spring.boot.exclusive.Exclusive;
import io.membership.spring.boot.exclusive.LeaseLostException;
import io.membership.spring.boot.test.AutoConfigureTestMembership;
import io.membership.spring.boot.test.TestMesh;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.dao.TransientDataAccessException;
import org.springframework.resilience.annotation.EnableResilientMethods;
import org.springframework.resilience.annotation.Retryable;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.transaction.annotation.Transactional;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/**
 * Tests the manual's advice to let {@code @Retryable} include only the exceptions of the
 * system that a job calls. {@link UncheckedIOException} stands for that of a mail server.
 */
@SpringBootTest(classes = { JobInfrastructure.class, RetryableRecipeTests.Mails.class })
@AutoConfigureTestMembership
@DirtiesContext
@Tag("slow")
class RetryableRecipeTests {

	private final AtomicInteger tries = new AtomicInteger();

	@Autowired
	private Mails mails;

	@Autowired
	private TestMesh mesh;

	@Test
	void failureOfTheMailServerIsRetried() {
		await().until(() -> {
			this.mails.sendAsAdvised(() -> {
				if (this.tries.incrementAndGet() == 1) {
					throw new UncheckedIOException(new IOException("The mail server is busy"));
				}
			});
			return this.tries.get() > 0;
		});
		assertThat(this.tries).hasValue(2);
	}

	@Test
	void formerHolderDoesNotRetry() {
		loseTheLeaseDuring(this.mails::sendAsAdvised);
		assertThat(this.tries).hasValue(1);
	}

	@Test
	void formerHolderRetriesIfASuperclassOfLeaseLostExceptionIsIncluded() {
		loseTheLeaseDuring(this.mails::sendWithTransientExceptions);
		assertThat(this.tries).hasValue(4);
	}

	private void loseTheLeaseDuring(Consumer<Runnable> job) {
		// A call is skipped until this instance holds the lock
		assertThatExceptionOfType(LeaseLostException.class).isThrownBy(() -> await().pollInSameThread().until(() -> {
			job.accept(() -> {
				this.tries.incrementAndGet();
				this.mesh.ownNothing();
			});
			return this.tries.get() > 0;
		}));
	}

	@EnableResilientMethods
	static class Mails {

		@Exclusive("mails")
		@Retryable(includes = UncheckedIOException.class, delay = 0)
		@Transactional
		void sendAsAdvised(Runnable mail) {
			mail.run();
		}

		@Exclusive("mails")
		@Retryable(includes = TransientDataAccessException.class, delay = 0)
		@Transactional
		void sendWithTransientExceptions(Runnable mail) {
			mail.run();
		}

	}

}
