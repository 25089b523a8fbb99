package io.membership;

import java.util.Map;

/**
 * A snapshot of the counters of {@link Messages}. The counters continue across restarts
 * of the node.
 *
 * @param sent the messages and requests that were accepted, once for each receiver
 * @param sentBytes the total size of their content
 * @param received the messages and requests that were queued for a listener or responder
 * @param receivedBytes the total size of their content
 * @param failures for each reason, the messages and replies that this node rejected or
 * dropped, plus its requests that got no reply
 * @param gaps the gaps that were reported to listeners
 * @param lost the messages in those gaps whose size is known
 * @param handlerFailures the exceptions that listeners and responders threw
 * @param rejectedConnections the incoming connections that failed the handshake or sent
 * invalid data
 * @param connections the open connections in both directions
 * @param outgoingQueueBytes the size of the messages that wait to be sent
 * @param incomingQueueBytes the size of the messages that wait for a listener or
 * responder
 */
public record MessageStatistics(long sent, long sentBytes, long received, long receivedBytes,
		Map<MessageFailure, Long> failures, long gaps, long lost, long handlerFailures, long rejectedConnections,
		int connections, long outgoingQueueBytes, long incomingQueueBytes) {

	/**
	 * Returns the counter of one reason.
	 * @param reason the reason
	 * @return the number of failures
	 */
	public long failures(MessageFailure reason) {
		return this.failures.getOrDefault(reason, 0L);
	}

}
