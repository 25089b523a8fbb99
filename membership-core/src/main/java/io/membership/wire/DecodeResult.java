package io.membership.wire;

import io.membership.DropReason;
import io.membership.MemberUri;
import io.membership.message.Message;
import org.jspecify.annotations.Nullable;

/**
 * The result of decoding a packet: a message or a drop reason.
 */
public sealed interface DecodeResult {

	/**
	 * A packet that holds a valid message.
	 *
	 * @param message the message
	 * @param skipped the number of invalid rumors and entries that were skipped, each
	 * counted as {@link DropReason#BAD_EVENT}
	 */
	record Success(Message message, int skipped) implements DecodeResult {

	}

	/**
	 * A packet that must be dropped.
	 *
	 * @param reason the drop reason
	 * @param sender the authenticated sender, or {@code null} if it is unknown
	 * @param cluster the cluster name tag of a sender from another cluster; 0 for the
	 * default name
	 */
	record Dropped(DropReason reason, @Nullable MemberUri sender, long cluster) implements DecodeResult {

		/**
		 * Creates a result with an unknown sender.
		 * @param reason the drop reason
		 */
		public Dropped(DropReason reason) {
			this(reason, null, 0);
		}

		/**
		 * Returns whether the packet could not be read at all. It may still be a valid
		 * message from a member with another key.
		 * @return {@code true} if nothing is known about the content
		 */
		public boolean isUnreadable() {
			return switch (this.reason) {
				case OVERSIZED, UNDECRYPTABLE, MALFORMED, NOT_A_MESSAGE -> true;
				default -> false;
			};
		}

	}

}
