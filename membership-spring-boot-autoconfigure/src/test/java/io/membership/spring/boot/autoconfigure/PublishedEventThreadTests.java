package io.membership.spring.boot.autoconfigure;

import io.membership.Membership;
import io.membership.net.Platform;
import org.junit.jupiter.api.Test;

import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.BDDMockito.then;
import static org.mockito.Mockito.mock;

/**
 * Tests for {@link PublishedEventThread}.
 */
@SuppressWarnings("deprecation") // deprecated API must keep working
class PublishedEventThreadTests {

	@Test
	void isRegisteredWithItsThreadNameForTheLifetimeOfTheBean() {
		Membership node = mock();
		PublishedEventThread thread = new PublishedEventThread("mine", Platform.REAL, node, (event) -> {
		});

		new ApplicationContextRunner().withBean(PublishedEventThread.class, () -> thread)
			.run((context) -> then(node).should().addPublishedEventListener(thread));

		then(node).should().removePublishedEventListener(thread);
		assertThat(thread.threadName()).isEqualTo("mine");
	}

}
