package io.membership.spring.boot.autoconfigure.discovery.internal.failover;

import java.io.IOException;
import java.net.ConnectException;
import java.net.http.HttpTimeoutException;
import java.time.Duration;

import io.membership.MemberStatus;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import org.springframework.cloud.client.DefaultServiceInstance;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link FailoverRule}. Each call's first attempt goes to {@code a}. */
class FailoverRuleTests {

	private final SimulatedOrders orders = new SimulatedOrders();

	private final FailoverRule rule = this.orders.rule;

	@ParameterizedTest
	@EnumSource(names = { "ALIVE", "SUSPECT", "LEFT" })
	void noCallEndsUnlessItsMemberIsDead(MemberStatus status) {
		this.orders.setStatus("a", status);
		this.orders.unreachable.add("a");
		assertThat(mustEnd(get())).isFalse();
		assertThat(mustEnd(post())).isFalse();
		assertThat(this.rule.mustEndResponse(get().attempt())).isFalse();
		assertThat(this.orders.checked).isEmpty();
	}

	@ParameterizedTest
	@EnumSource(names = { "DEAD", "NON_DECRYPTABLE" })
	void getWithAnAlternativeEndsWithoutAPortCheck(MemberStatus status) {
		this.orders.setStatus("a", status);
		assertThat(mustEnd(get())).isTrue();
		assertThat(this.orders.checked).isEmpty();
	}

	@Test
	void postAndResponseEndOnlyIfThePortIsUnreachable() {
		this.orders.setStatus("a", MemberStatus.DEAD);
		assertThat(mustEnd(post())).isFalse();
		assertThat(this.rule.mustEndResponse(get().attempt())).isFalse();
		this.orders.unreachable.add("a");
		assertThat(mustEnd(post())).isTrue();
		assertThat(this.rule.mustEndResponse(get().attempt())).isTrue();
	}

	@Test
	void getWithoutAnAlternativeEndsOnlyIfThePortIsUnreachable() {
		this.orders.setStatus("a", MemberStatus.DEAD);
		this.orders.setStatus("b", MemberStatus.DEAD);
		assertThat(mustEnd(get())).isFalse();
		this.orders.unreachable.add("a");
		assertThat(mustEnd(get())).isTrue();
	}

	@Test
	void getWithoutAnAttemptLeftWaitsForAPausedInstance() {
		this.orders.setStatus("a", MemberStatus.DEAD);
		assertThat(mustEnd(begin(new FailoverCall(true, false)))).isFalse();
	}

	@Test
	void getIsRepeatedAfterALossOrAFailedOrBrokenConnection() {
		assertThat(this.rule.tryRepeat(get(), new InstanceLostException(get().attempt()))).isTrue();
		assertThat(this.rule.tryRepeat(get(), new ConnectException())).isTrue();
		assertThat(this.rule.tryRepeat(get(), new IOException("Connection reset"))).isTrue();
	}

	@Test
	void getIsNotRepeatedAfterATimeoutOrAnotherFailure() {
		assertThat(this.rule.tryRepeat(get(), new HttpTimeoutException("request timed out"))).isFalse();
		assertThat(this.rule.tryRepeat(get(), new IllegalStateException())).isFalse();
	}

	@Test
	void getIsNotRepeatedOnTheOnlyInstance() {
		this.orders.setStatus("b", MemberStatus.LEFT);
		assertThat(this.rule.tryRepeat(get(), new ConnectException())).isFalse();
	}

	@Test
	void callIsRepeatedOnlyOnce() {
		assertThat(this.rule.tryRepeat(repeatedGet(), new ConnectException())).isFalse();
	}

	@Test
	void postIsRepeatedOnlyIfItsConnectionFailedBeforeAnyWrite() {
		FailoverCall redirected = post();
		redirected.recordWrite();
		assertThat(this.rule.tryRepeat(redirected, new ConnectException())).isFalse();
		assertThat(this.rule.tryRepeat(post(), new IOException("Connection reset"))).isFalse();
		assertThat(this.rule.tryRepeat(post(), new InstanceLostException(post().attempt()))).isFalse();
		assertThat(this.rule.tryRepeat(post(), new ConnectException())).isTrue();
	}

	@Test
	void serviceGetsNoRepetitionsForTenSecondsAfterASecondAttemptHasBroken() {
		this.rule.tryRepeat(repeatedGet(), new IOException("Connection reset"));
		this.orders.pass(Duration.ofSeconds(9));
		assertThat(this.rule.tryRepeat(get(), new IOException("Connection reset"))).isFalse();
		this.orders.pass(Duration.ofSeconds(1));
		assertThat(this.rule.tryRepeat(get(), new IOException("Connection reset"))).isTrue();
	}

	@Test
	void callToAnInstanceOutsideTheClusterIsNeitherWatchedNorRepeated() {
		FailoverCall call = new FailoverCall(true, true);
		assertThat(this.rule.beginAttempt(call, new DefaultServiceInstance("x", "orders", "x", 80, false))).isNull();
		assertThat(this.rule.tryRepeat(call, new ConnectException())).isFalse();
	}

	private boolean mustEnd(FailoverCall call) {
		return this.rule.mustEndRequest(call, call.attempt());
	}

	private FailoverCall repeatedGet() {
		FailoverCall call = get();
		assertThat(this.rule.tryRepeat(call, new ConnectException())).isTrue();
		this.rule.beginAttempt(call, SimulatedOrders.instance("b"));
		return call;
	}

	private FailoverCall get() {
		return begin(new FailoverCall(true, true));
	}

	private FailoverCall post() {
		return begin(new FailoverCall(false, true));
	}

	private FailoverCall begin(FailoverCall call) {
		this.rule.beginAttempt(call, SimulatedOrders.instance("a"));
		return call;
	}

}
