package io.membership;

import java.time.Instant;

import org.jspecify.annotations.Nullable;

/**
 * A sender whose packets this node drops because it uses a different encryption key or
 * cluster name.
 *
 * @param uri the URI that the sender claims, or else the source address of its packets
 * @param reason {@link DropReason#OTHER_CLUSTER} for a different cluster name; any other
 * value means that the packets could not be decrypted or decoded
 * @param mesh the sender's cluster name if it differs and is known; otherwise {@code
 * null}
 * @param datagrams the number of dropped packets
 * @param lastHeard the local time at which the last packet arrived
 * @see Membership#strangers()
 */
public record Stranger(MemberUri uri, DropReason reason, @Nullable String mesh, long datagrams, Instant lastHeard) {

}
