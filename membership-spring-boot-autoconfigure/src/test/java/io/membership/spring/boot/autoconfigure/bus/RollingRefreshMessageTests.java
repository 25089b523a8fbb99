package io.membership.spring.boot.autoconfigure.bus;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.membership.Member;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.Membership;
import io.membership.MembershipOptions;
import io.membership.PublishedEvent;
import org.junit.jupiter.api.Test;
import org.mockito.ArgumentCaptor;

import org.springframework.cloud.bus.event.RefreshRemoteApplicationEvent;
import org.springframework.cloud.bus.event.RemoteApplicationEvent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.eq;
import static org.mockito.BDDMockito.given;
import static org.mockito.BDDMockito.willDoNothing;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.times;
import static org.mockito.Mockito.verify;

/** Tests that a rolling refresh tolerates repeated requests and results. */
class RollingRefreshMessageTests {

	private static final Member FIRST = participant("a:3301");

	private static final Member SECOND = participant("b:3301");

	private final ClusterBusTransport transport = mock();

	private final ArgumentCaptor<TurnRequester> requester = ArgumentCaptor.captor();

	private final RefreshRemoteApplicationEvent refresh = new RefreshRemoteApplicationEvent("test", "shop:0",
			() -> "**");

	@Test
	void repeatedRequestIsAnsweredWithoutASecondRefresh() {
		RollingRefreshParticipant participant = new RollingRefreshParticipant(this.transport, mock(), null);
		List<RemoteApplicationEvent> performed = new ArrayList<>();

		participant.perform(this.refresh, performed::add);
		participant.perform(this.refresh, performed::add);

		assertThat(performed).hasSize(1);
		verify(this.transport, times(2)).tryPublish(RollingRefreshCoordinator.RESULT_EVENT,
				List.of(this.refresh.getId(), ""));
	}

	@Test
	void repeatedResultOfOneMemberDoesNotEndTheTurnOfTheNext() {
		RollingRefreshCoordinator coordinator = coordinator();
		given(this.transport.tryPublish(eq(RollingRefreshCoordinator.REQUEST_EVENT), any())).willAnswer((_) -> {
			this.requester.getValue().receive(result(FIRST, ""));
			return true;
		}).willAnswer((_) -> {
			this.requester.getValue().receive(result(FIRST, ""));
			this.requester.getValue().receive(result(SECOND, "on purpose"));
			return true;
		});

		assertThatIllegalStateException().isThrownBy(() -> coordinator.refreshAll(this.refresh, "{}"))
			.withMessageContaining("stopped at b:3301: on purpose");
	}

	private RollingRefreshCoordinator coordinator() {
		Membership node = mock();
		given(node.myself()).willReturn(participant("coordinator:3301"));
		given(node.options()).willReturn(MembershipOptions.DEFAULTS);
		given(node.members()).willReturn(Map.of(FIRST.uri(), FIRST, SECOND.uri(), SECOND));
		willDoNothing().given(node).addPublishedEventListener(this.requester.capture());
		given(this.transport.node()).willReturn(node);
		given(this.transport.eventName()).willReturn("bus");
		return new RollingRefreshCoordinator(this.transport, Duration.ofSeconds(1), null);
	}

	private PublishedEvent result(Member member, String failure) {
		return new PublishedEvent(RollingRefreshCoordinator.RESULT_EVENT, List.of(this.refresh.getId(), failure),
				member.uri(), Duration.ZERO);
	}

	private static Member participant(String uri) {
		return new Member(MemberUri.parse(uri), MemberStatus.ALIVE, 1,
				Map.of(RollingRefreshCoordinator.PAYLOAD_KEY, List.of(1L, "bus")), Instant.EPOCH, null, null, null);
	}

}
