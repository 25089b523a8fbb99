package io.membership.node;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntConsumer;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.message.Message;
import io.membership.message.Rumor;
import io.membership.message.Supplement;
import io.membership.net.LifelinePort;
import io.membership.swim.Cancellable;
import io.membership.swim.LifelineListener;
import io.membership.swim.Sighting;
import io.membership.swim.Sightings;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests which packets make a node listen for or connect a lifeline (an idle TCP
 * connection for crash detection).
 */
class InvitationsTests {

	private static final MemberUri GUEST = MemberUri.of("a", 1);

	private static final MemberUri SELF = MemberUri.of("b", 1);

	private static final MemberUri HOST = MemberUri.of("c", 1);

	private final List<Message.Lifeline> sent = new ArrayList<>();

	private final RecordingPort port = new RecordingPort();

	private final MemberView view = new MemberView(process(SELF, 1).toMember(), 1);

	private long nanos;

	private InetSocketAddress place = new InetSocketAddress("10.0.0.1", 1);

	private Invitations invitations = create(this.port);

	@Test
	void platformWithoutLifelinesIsLoggedOnceWithTheFix() {
		LifelinePort outdated = new LifelinePort() {
		};
		this.invitations = create(outdated);
		Logger logger = (Logger) LoggerFactory.getLogger(Invitations.class);
		ListAppender<ILoggingEvent> log = new ListAppender<>();
		log.list = new CopyOnWriteArrayList<>();
		log.start();
		logger.addAppender(log);
		try {
			keep(HOST);
			receive(HOST, this.sent.get(0).number(), 5000);
			keep(GUEST);
			receive(GUEST, 7, 0);
		}
		finally {
			logger.detachAppender(log);
		}
		assertThat(log.list.toString())
			.containsOnlyOnce("implement LifelinePort.invite and connect in " + outdated.getClass().getName());
	}

	@Test
	void requestFromANonMemberIsIgnored() {
		receive(GUEST, 7, 0);
		assertThat(this.port.sockets).isEmpty();
		assertThat(this.sent).isEmpty();
	}

	@Test
	void repeatedRequestsOpenOnePortAndCloseNoConnection() {
		keep(GUEST);
		receive(GUEST, 7, 0);
		receive(GUEST, 8, 0);
		this.port.listener.opened();
		receive(GUEST, 9, 0);
		assertThat(this.port.sockets).containsExactly("listens");
		assertThat(this.sent).extracting(Message.Lifeline::number).containsExactly(0L, 7L, 8L);
	}

	@Test
	void clientConnectsOnceAndOnlyOnAReplyWithItsNonce() {
		keep(HOST);
		long number = this.sent.get(0).number();
		receive(HOST, number + 1, 22);
		receive(GUEST, number, 22);
		receive(HOST, number, 5000);
		this.port.listener.over(false);
		receive(HOST, number, 22);
		assertThat(this.port.sockets).containsExactly("/10.0.0.1:5000", "closed");
	}

	@Test
	void replyIsValidOnlyForTheAddressThatWasRequested() {
		keep(HOST);
		this.place = new InetSocketAddress("10.0.0.2", 1);
		receive(HOST, this.sent.get(0).number(), 22);
		receive(HOST, this.sent.get(1).number(), 5000);
		assertThat(this.port.sockets).containsExactly("/10.0.0.2:5000");
	}

	@Test
	void bothEndsCheckTheirConnectionWhenThePeerRequestsANewOne() {
		keep(HOST);
		receive(HOST, this.sent.get(0).number(), 5000);
		this.port.listener.opened();
		keep(GUEST);
		receive(GUEST, 7, 0);
		this.port.listener.opened();

		this.nanos += LifelinePort.PATIENCE.toNanos();
		receive(HOST, 0, 0);
		receive(GUEST, 8, 0);

		assertThat(this.port.sockets).containsExactly("/10.0.0.1:5000", "listens", "checked", "checked");
	}

	@Test
	void listenerIsNotifiedWhenTheConnectionOpensAndBreaks() {
		List<String> heard = new ArrayList<>();
		this.view.put(process(GUEST, 1));
		this.invitations.keep(GUEST, new LifelineListener() {

			@Override
			public void opened() {
				heard.add("opened");
			}

			@Override
			public void over(boolean wasOpen) {
				heard.add("broke");
			}

		});
		receive(GUEST, 7, 0);
		assertThat(heard).isEmpty();
		this.port.listener.opened();
		this.port.listener.over(true);
		assertThat(heard).containsExactly("opened", "broke");
	}

	@Test
	void connectionToAnEarlierProcessIsReplaced() {
		keep(GUEST);
		receive(GUEST, 7, 0);
		this.port.listener.opened();
		this.view.put(process(GUEST, 2));
		receive(GUEST, 8, 0);
		assertThat(this.port.sockets).containsExactly("listens", "closed", "listens");
	}

	@Test
	void repeatedFailuresAreLoggedOnce() {
		Logger logger = (Logger) LoggerFactory.getLogger(Invitations.class);
		ListAppender<ILoggingEvent> log = new ListAppender<>();
		log.start();
		logger.addAppender(log);
		logger.setLevel(Level.INFO);
		try {
			for (int i = 0; i < 20; i++) {
				if (i % 10 == 0) {
					keep(GUEST);
				}
				receive(GUEST, i, 0);
				this.port.listener.over(false);
			}
			assertThat(log.list).singleElement().asString().contains("a:1", "TCP", "membership.lifelines.enabled");
		}
		finally {
			logger.detachAppender(log);
			logger.setLevel(null);
		}
	}

	private void keep(MemberUri member) {
		this.view.put(process(member, 1));
		this.invitations.keep(member, (broke) -> {
		});
	}

	private void receive(MemberUri sender, long number, int at) {
		this.invitations.receive(new Message.Lifeline(sender, number, at, 0, List.of()));
	}

	private static Sighting process(MemberUri uri, long bootId) {
		return Sightings.of(new Rumor(uri, MemberStatus.ALIVE, 1, null, 0, Supplement.ofSelf(32, bootId)), 0);
	}

	/** Creates an instance whose timers never fire. */
	private Invitations create(LifelinePort lifelinePort) {
		Scheduler scheduler = new Scheduler(() -> this.nanos, (delay, task) -> () -> {
		});
		return new Invitations(scheduler, (to, message) -> this.sent.add((Message.Lifeline) message),
				(member) -> this.place, this.view, lifelinePort, () -> new InetSocketAddress(1));
	}

	private static final class RecordingPort implements LifelinePort {

		private final List<String> sockets = new ArrayList<>();

		private LifelineListener listener;

		@Override
		public Cancellable invite(InetSocketAddress own, long word, IntConsumer whenListening, LifelineListener told) {
			whenListening.accept(4000);
			return note("listens", told);
		}

		@Override
		public Cancellable connect(InetSocketAddress own, InetSocketAddress to, long word, LifelineListener told) {
			return note(to.toString(), told);
		}

		@Override
		public void check(Cancellable line) {
			this.sockets.add("checked");
		}

		private Cancellable note(String socket, LifelineListener told) {
			this.listener = told;
			this.sockets.add(socket);
			return () -> this.sockets.add("closed");
		}

	}

}
