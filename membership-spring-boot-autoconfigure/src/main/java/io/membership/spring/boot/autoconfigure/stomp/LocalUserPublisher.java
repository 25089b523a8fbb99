package io.membership.spring.boot.autoconfigure.stomp;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

import io.membership.MemberUri;
import io.membership.MessageException;
import io.membership.Messages;
import io.membership.spring.boot.autoconfigure.stomp.RegistryMessage.Connected;
import io.membership.spring.boot.autoconfigure.stomp.RegistryMessage.Disconnected;
import io.membership.spring.boot.autoconfigure.stomp.RegistryMessage.Page;
import io.membership.spring.boot.autoconfigure.stomp.RegistryMessage.PageRequest;
import io.membership.spring.boot.autoconfigure.stomp.RegistryMessage.Subscribed;
import io.membership.spring.boot.autoconfigure.stomp.RegistryMessage.Unsubscribed;
import io.membership.support.LogThrottle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes each change to the authenticated sessions of this instance, and answers
 * requests for pages of these sessions.
 * <p>
 * Changes and pages are sent under one lock and on one topic. A page therefore includes
 * exactly the changes that were sent before it. That is why this class keeps a copy of
 * the sessions instead of reading Spring's registry. Thread-safe.
 */
final class LocalUserPublisher {

	/** Limits what one client can add to the memory of other instances, and to a page. */
	static final int MAX_SESSION_BYTES = 512 << 10;

	private static final int PAGE_BYTES = 256 << 10;

	private static final Logger logger = LoggerFactory.getLogger(LocalUserPublisher.class);

	private final LogThrottle oversized = new LogThrottle(logger);

	private final NavigableMap<String, Entry> sessions = new TreeMap<>();

	private final Messages messages;

	private final String topic;

	private final long epoch;

	LocalUserPublisher(Messages messages, String topic, long epoch) {
		this.messages = messages;
		this.topic = topic;
		this.epoch = epoch;
	}

	synchronized void onConnected(String session, String user) {
		Entry entry = new Entry(new SessionState(session, user, new HashMap<>()));
		if (fits(entry, 0)) {
			this.sessions.put(session, entry);
			publish(new Connected(session, user));
		}
	}

	synchronized void onDisconnected(String session) {
		if (this.sessions.remove(session) != null) {
			publish(new Disconnected(session));
		}
	}

	synchronized void onSubscribed(String session, String subscription, String destination) {
		onUnsubscribed(session, subscription);
		Entry entry = this.sessions.get(session);
		long size = SessionState.sizeOfSubscription(subscription, destination);
		if (entry != null && fits(entry, size)) {
			entry.state.subscriptions().put(subscription, destination);
			entry.size += size;
			publish(new Subscribed(session, subscription, destination));
		}
	}

	synchronized void onUnsubscribed(String session, String subscription) {
		Entry entry = this.sessions.get(session);
		if (entry == null) {
			return;
		}
		String destination = entry.state.subscriptions().remove(subscription);
		if (destination != null) {
			entry.size -= SessionState.sizeOfSubscription(subscription, destination);
			publish(new Unsubscribed(session, subscription));
		}
	}

	private boolean fits(Entry entry, long addedBytes) {
		boolean fits = entry.size + addedBytes <= MAX_SESSION_BYTES;
		if (!fits) {
			this.oversized.warn(
					"A STOMP session is too large to be listed completely on other instances: user={} "
							+ "subscriptions={}. Its messages are still delivered. Check that the client unsubscribes",
					entry.state.user(), entry.state.subscriptions().size());
		}
		return fits;
	}

	private void publish(RegistryMessage change) {
		try {
			// A skipped member is notified of the gap, and then loads the sessions again
			this.messages.publishToOthers(this.topic, new RegistryEnvelope(this.epoch, change).encode());
		}
		catch (MessageException ex) {
			logger.debug("Other instances will load a changed STOMP session when this node runs: {}", ex.getMessage());
		}
	}

	synchronized void sendPage(MemberUri member, PageRequest request) {
		List<SessionState> page = new ArrayList<>();
		String next = null;
		long size = 0;
		for (Entry entry : this.sessions.tailMap(request.from(), true).values()) {
			if (size >= PAGE_BYTES) {
				next = entry.state.id();
				break;
			}
			page.add(entry.state);
			size += entry.size;
		}
		try {
			this.messages.send(member, this.topic,
					new RegistryEnvelope(this.epoch, new Page(request.id(), next, page)).encode());
		}
		catch (MessageException ex) {
			logger.debug("Could not send STOMP sessions to {}, which will ask again: {}", member, ex.getMessage());
		}
	}

	/** A session with its running size, which would be expensive to compute each time. */
	private static final class Entry {

		private final SessionState state;

		private long size;

		Entry(SessionState state) {
			this.state = state;
			this.size = state.size();
		}

	}

}
