package io.membership.spring.boot.autoconfigure.stomp;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

import io.membership.Membership;
import io.membership.Messages;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.messaging.Message;
import org.springframework.messaging.MessageHeaders;
import org.springframework.messaging.simp.SimpMessageHeaderAccessor;
import org.springframework.messaging.simp.SimpMessageType;
import org.springframework.messaging.simp.stomp.StompCommand;
import org.springframework.messaging.simp.stomp.StompHeaderAccessor;
import org.springframework.messaging.simp.user.SimpSession;
import org.springframework.messaging.simp.user.SimpSubscription;
import org.springframework.messaging.simp.user.SimpUser;
import org.springframework.messaging.simp.user.SimpUserRegistry;
import org.springframework.messaging.support.MessageBuilder;
import org.springframework.util.MimeType;
import org.springframework.util.MimeTypeUtils;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests which headers, bodies and data about users cross instances. */
@ExtendWith(OutputCaptureExtension.class)
class StompContentTests {

	@RegisterExtension
	static final InMemoryCluster cluster = new InMemoryCluster();

	private static final String NEWS = "/topic/x";

	private static final String QUEUE = "/user/queue/x";

	private static final String TO_ALICE = "/user/alice/queue/x";

	private static final byte[] BODY = "text".getBytes(StandardCharsets.UTF_8);

	private final InMemoryInstance local = cluster.first();

	private final InMemoryInstance remote = cluster.second();

	private final InMemoryClient localClient = this.local.connect("alice", NEWS, QUEUE);

	private final InMemoryClient remoteClient = this.remote.connect("alice", NEWS, QUEUE);

	private final SimpMessageHeaderAccessor headers = SimpMessageHeaderAccessor.create(SimpMessageType.MESSAGE);

	// Headers

	@ParameterizedTest
	@ValueSource(strings = { NEWS, TO_ALICE })
	void nativeHeadersArriveUnchanged(String destination) {
		this.headers.setNativeHeaderValues("tag", List.of("2", "1", "2"));
		this.headers.setNativeHeader("Tag", " Padded ");
		this.headers.setNativeHeader("empty", "");
		this.headers.setNativeHeader("odd", "a:b\nö李");
		this.headers.setNativeHeader("z", "end");
		send(destination, BODY);
		assertThat(headersOfBothFrames()).containsEntry("tag", List.of("2", "1", "2"))
			.containsEntry("Tag", List.of(" Padded "))
			.containsEntry("odd", List.of("a:b\nö李"));
	}

	@ParameterizedTest
	@ValueSource(strings = { NEWS, TO_ALICE })
	void headersOfAClientArriveUnchanged(String destination) {
		this.local.connect("bob")
			.write(StompCommand.SEND, BODY, "destination", destination, "content-type", "text/csv", "tag", "1", "tag",
					"2");
		assertThat(headersOfBothFrames()).containsEntry("tag", List.of("1", "2"))
			.containsEntry("content-type", List.of("text/csv"));
	}

	@Test
	void messageForOneRemoteSessionKeepsItsHeaders() {
		this.headers.setSessionId(this.remoteClient.id());
		this.headers.setNativeHeader("tag", "1");
		this.headers.setContentType(MimeTypeUtils.APPLICATION_JSON);
		send(TO_ALICE, BODY);
		assertThat(headersOf(this.remoteClient)).containsEntry("tag", List.of("1"))
			.containsEntry("content-type", List.of("application/json"))
			.containsEntry("destination", List.of(QUEUE));
	}

	@Test
	void nativeHeaderWithoutAValueIsLeftOut() {
		this.headers.setNativeHeaderValues("tag", Arrays.asList(null, "1"));
		this.local.outboundInterceptor.denial = InMemoryInstance.Denial.NOT_HANDLED;
		send(NEWS, BODY);
		assertThat(headersOf(this.remoteClient)).containsEntry("tag", List.of("1"));
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void contentTypeArrivesWithItsParameters(boolean isParsed) {
		String type = "text/csv;charset=ISO-8859-1";
		this.headers.setHeader(MessageHeaders.CONTENT_TYPE, isParsed ? MimeType.valueOf(type) : type);
		send(NEWS, BODY);
		assertThat(headersOfBothFrames()).containsEntry("content-type", List.of(type));
	}

	@Test
	void messageWithoutAContentTypeGetsNone() {
		send(NEWS, BODY);
		assertThat(headersOfBothFrames()).doesNotContainKey("content-type");
	}

	@ParameterizedTest
	@ValueSource(strings = { NEWS, TO_ALICE })
	void otherHeadersOfSpringStayOnTheSendingInstance(String destination) {
		List<byte[]> plain = cluster.forwardedDuring(() -> send(destination, BODY));
		this.headers.setSessionId(this.local.connect("bob").id());
		this.headers.setUser(() -> "bob");
		this.headers.setSessionAttributes(Map.of("token", "secret"));
		this.headers.setHeader("internal", "secret");
		assertThat(cluster.forwardedDuring(() -> send(destination, BODY))).hasSize(1).containsExactlyElementsOf(plain);
	}

	// Bodies

	@ParameterizedTest
	@ValueSource(strings = { NEWS, TO_ALICE })
	void binaryBodiesArriveUnchanged(String destination) {
		byte[] allValues = new byte[256];
		IntStream.range(0, 256).forEach((value) -> allValues[value] = (byte) value);
		this.headers.setContentType(MimeTypeUtils.APPLICATION_OCTET_STREAM);
		InMemoryClient sender = this.local.connect("bob");
		for (byte[] body : List.of(allValues, new byte[] { (byte) 0xc3, 0x28, 0 }, new byte[0])) {
			send(destination, body);
			sender.write(StompCommand.SEND, body, "destination", destination, "content-type",
					"application/octet-stream");
			assertThat(this.remoteClient.takeMessages()).map(Message::getPayload).containsExactly(body, body);
		}
	}

	@Test
	void payloadThatIsNotConvertedToBytesIsNotForwarded() {
		this.local.outboundInterceptor.denial = InMemoryInstance.Denial.NOT_HANDLED;
		assertThat(cluster.forwardedDuring(() -> send(NEWS, List.of("secret")))).isEmpty();
	}

	@Test
	void messageAboveTheLimitWithItsHeadersReachesOnlyLocalClients(CapturedOutput output) {
		// Encoding and decoding STOMP frames of this size would be slow
		this.local.outboundInterceptor.denial = InMemoryInstance.Denial.NOT_HANDLED;
		this.remote.outboundInterceptor.denial = InMemoryInstance.Denial.NOT_HANDLED;
		this.headers.setNativeHeader("tag", "1");
		int room = Messages.MAX_CONTENT_BYTES - cluster.forwardedDuring(() -> send(NEWS, new byte[0])).get(0).length;
		assertThat(cluster.forwardedDuring(() -> {
			send(NEWS, new byte[room]);
			send(NEWS, new byte[room + 1]);
		})).map((content) -> content.length).containsExactly(Messages.MAX_CONTENT_BYTES);
		assertThat(bodySizesOn(this.local)).containsExactly(0, room, room + 1);
		assertThat(bodySizesOn(this.remote)).containsExactly(0, room);
		assertThat(output).contains("destination=/topic/x bytes=4194305 limit=4194304");
	}

	@Test
	void orderHoldsAcrossDestinations() {
		List<String> numbers = IntStream.range(0, 10).mapToObj(String::valueOf).toList();
		for (int i = 0; i < numbers.size(); i++) {
			this.local.template().convertAndSend((i % 2 == 0) ? NEWS : TO_ALICE, numbers.get(i));
		}
		assertThat(this.remoteClient.takeTexts()).isEqualTo(numbers);
	}

	@Test
	void malformedMessagesAreLoggedAndSkipped(CapturedOutput output) {
		Messages messages = this.local.bean(Membership.class).messages();
		messages.publishToOthers("membership.stomp/shop", new byte[] { 9 });
		messages.publishToOthers("membership.stomp-users/shop", new byte[] { 1, 1 });
		send(NEWS, BODY);
		assertThat(this.remoteClient.takeTexts()).containsExactly("text");
		assertThat(output).contains("Unknown version 9", "is truncated");
	}

	@Test
	void warningAboutAFailedDeliveryDoesNotQuoteTheMessage(CapturedOutput output) {
		this.remote.brokerInterceptor.denial = InMemoryInstance.Denial.EXCEPTION;
		this.headers.setNativeHeader("token", "secret");
		send(TO_ALICE, "secret".getBytes(StandardCharsets.UTF_8));
		assertThat(this.remoteClient.takeTexts()).isEmpty();
		assertThat(output).contains("Could not deliver a STOMP message from").doesNotContain("secret");
	}

	// Users

	@Test
	void registryListsEachAuthenticatedUserOnceWithAllItsSessions() {
		this.remote.connect("bob");
		this.remote.connect(null, NEWS);
		SimpUserRegistry users = this.local.users();
		assertThat(users.getUsers()).map(SimpUser::getName).containsExactlyInAnyOrder("alice", "bob");
		assertThat(users.getUserCount()).isEqualTo(2);
		assertThat(users.getUser("alice").getSessions()).map(SimpSession::getId)
			.containsExactlyInAnyOrder(this.localClient.id(), this.remoteClient.id());
	}

	@Test
	void principalIsKnownOnlyWhereTheUserHasASession() {
		this.remote.connect("bob");
		assertThat(this.local.users().getUser("bob").getPrincipal()).isNull();
		assertThat(this.remote.users().getUser("bob").getPrincipal()).isNotNull();
	}

	@Test
	void registryFollowsTheSubscriptionsOfRemoteSessions() {
		this.remoteClient.write(StompCommand.UNSUBSCRIBE, new byte[0], "id", "1");
		assertThat(this.local.users().getUser("alice").getSession(this.remoteClient.id()).getSubscriptions())
			.map(SimpSubscription::getDestination)
			.containsExactly(NEWS);
		assertThat(this.local.users().findSubscriptions((subscription) -> subscription.getDestination().equals(NEWS)))
			.map((subscription) -> subscription.getSession().getId())
			.containsExactlyInAnyOrder(this.localClient.id(), this.remoteClient.id());
	}

	@Test
	void sessionThatClosesDoesNotRemoveOneWithTheSameIdOnAnotherInstance() {
		this.local.open("same", () -> "bob");
		InMemoryClient other = this.remote.open("same", () -> "bob");
		InMemoryInstance third = cluster.start("shop");
		other.close();
		assertThat(third.users().getUser("bob")).isNotNull();
		assertThat(this.remote.users().getUser("bob")).isNotNull();
	}

	@Test
	void closedRemoteSessionLeavesTheRegistry() {
		this.remote.connect("bob").close();
		assertThat(this.local.users().getUser("bob")).isNull();
	}

	private void send(String destination, Object body) {
		this.local.template()
			.send(destination, MessageBuilder.withPayload(body).copyHeaders(this.headers.toMap()).build());
	}

	/** Returns the headers of the local frame, after comparing the remote one with it. */
	private Map<String, List<String>> headersOfBothFrames() {
		Map<String, List<String>> expected = headersOf(this.localClient);
		assertThat(headersOf(this.remoteClient)).isEqualTo(expected);
		return expected;
	}

	private static Map<String, List<String>> headersOf(InMemoryClient client) {
		List<Message<byte[]>> frames = client.takeMessages();
		assertThat(frames).hasSize(1);
		Map<String, List<String>> headers = new HashMap<>(StompHeaderAccessor.wrap(frames.get(0)).toNativeHeaderMap());
		headers.remove("message-id");
		return headers;
	}

	private static List<Integer> bodySizesOn(InMemoryInstance instance) {
		return instance.outboundInterceptor.seen.stream()
			.map((message) -> ((byte[]) message.getPayload()).length)
			.toList();
	}

}
