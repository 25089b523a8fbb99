package io.membership.spring.boot.autoconfigure.stomp;

import java.util.regex.Pattern;

import io.membership.support.LogThrottle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.messaging.Message;
import org.springframework.messaging.MessageChannel;
import org.springframework.messaging.MessageHandler;
import org.springframework.messaging.simp.SimpMessageHeaderAccessor;
import org.springframework.messaging.simp.SimpMessageType;
import org.springframework.messaging.support.ExecutorChannelInterceptor;

/**
 * Ignores subscriptions to user destinations that would match other users' messages.
 * <p>
 * Spring subscribes a session to {@code /user/queue/x} by appending its id, as in
 * {@code /queue/x-user1a2b}, and treats the result as a pattern. A SockJS client chooses
 * its own id, and could choose {@code *}. A regular expression in the destination could
 * also disable the appended id. Security rules see neither case, because they see only
 * the original destination.
 */
final class UserSubscriptionGuard implements ExecutorChannelInterceptor {

	private static final Pattern PATTERN_CHARACTER = Pattern.compile("[*?{}]");

	private static final Logger logger = LoggerFactory.getLogger(UserSubscriptionGuard.class);

	private final LogThrottle ignored = new LogThrottle(logger);

	private final String userPrefix;

	UserSubscriptionGuard(String userPrefix) {
		this.userPrefix = userPrefix;
	}

	@Override
	public @Nullable Message<?> beforeHandle(Message<?> message, MessageChannel channel, MessageHandler handler) {
		if (SimpMessageHeaderAccessor.getMessageType(message.getHeaders()) != SimpMessageType.SUBSCRIBE) {
			return message;
		}
		String destination = SimpMessageHeaderAccessor.getDestination(message.getHeaders());
		String session = SimpMessageHeaderAccessor.getSessionId(message.getHeaders());
		if (destination == null || session == null || !destination.startsWith(this.userPrefix)) {
			return message;
		}
		int variable = destination.indexOf('{');
		if (PATTERN_CHARACTER.matcher(session).find() || (variable >= 0 && destination.indexOf(':', variable) >= 0)) {
			this.ignored.warn("Ignored a STOMP subscription that could match the messages of other users: session={} "
					+ "destination={}. The session id contains a wildcard, or the destination a regular expression",
					session, destination);
			return null;
		}
		return message;
	}

}
