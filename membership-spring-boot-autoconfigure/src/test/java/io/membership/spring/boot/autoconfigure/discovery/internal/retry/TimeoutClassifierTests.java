package io.membership.spring.boot.autoconfigure.discovery.internal.retry;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.SocketTimeoutException;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpTimeoutException;
import java.util.List;
import java.util.concurrent.TimeoutException;

import io.netty.channel.ConnectTimeoutException;
import io.netty.handler.timeout.ReadTimeoutException;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link TimeoutClassifier}. */
class TimeoutClassifierTests {

	@Test
	void recognizesTheTimeoutOfEachClient() {
		assertThat(List.of(new SocketTimeoutException("Read timed out"), new HttpTimeoutException("timed out"),
				new InterruptedIOException("timeout"), new TimeoutException(), ReadTimeoutException.INSTANCE))
			.allMatch(TimeoutClassifier::isResponseTimeout)
			.allMatch((failure) -> TimeoutClassifier.isResponseTimeout(wrap(failure)));
	}

	@Test
	void connectTimeoutsAndBrokenConnectionsDoNotCount() {
		assertThat(List.of(new SocketTimeoutException("Connect timed out"), new ConnectTimeoutException(),
				new HttpConnectTimeoutException("timed out"), new IOException("Connection reset")))
			.noneMatch(TimeoutClassifier::isResponseTimeout)
			.noneMatch((failure) -> TimeoutClassifier.isResponseTimeout(wrap(failure)));
	}

	private static Throwable wrap(Throwable failure) {
		return new IllegalStateException(new IllegalStateException(new IOException(failure)));
	}

}
