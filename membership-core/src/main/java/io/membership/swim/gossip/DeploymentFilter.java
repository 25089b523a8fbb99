package io.membership.swim.gossip;

import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.membership.DropReason;
import io.membership.MemberUri;
import io.membership.packet.DeploymentId;
import io.membership.packet.Message;
import io.membership.packet.Rumor;
import io.membership.support.BoundedMap;
import io.membership.support.manual.Manual;
import io.membership.swim.state.MemberTable;
import io.membership.swim.state.ProtocolOutput;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps other deployments out of the member list of a node that has no settings. A node
 * is <em>foreign</em> if it is not on loopback, or if its {@link DeploymentId} conflicts
 * with that of a member. All members count, because two deployments would otherwise meet
 * through a third application.
 * <p>
 * The check at the join is not enough, because members keep probing the URI of a crashed
 * member, which another deployment can take. A node with its own settings has no id, and
 * refuses nothing.
 */
public final class DeploymentFilter {

	private static final Logger logger = LoggerFactory.getLogger(DeploymentFilter.class);

	private static final int MAX_FOREIGN = 128;

	private final ProtocolOutput output;

	private final MemberTable table;

	/** Needed because most messages and some rumors carry no payload. */
	private final Set<MemberUri> foreign = Collections.newSetFromMap(new BoundedMap<>(MAX_FOREIGN));

	private @Nullable DeploymentId own;

	private Predicate<String> isLoopback = (_) -> true;

	public DeploymentFilter(ProtocolOutput output, MemberTable table) {
		this.output = output;
		this.table = table;
	}

	public void enable(DeploymentId id, Predicate<String> isLoopbackHost) {
		this.own = id;
		this.isLoopback = isLoopbackHost;
	}

	public boolean isOnLoopback(MemberUri node) {
		return this.isLoopback.test(node.host());
	}

	public boolean isEnabled() {
		return this.own != null;
	}

	/**
	 * Returns the ids in this cluster. Omits the id of a process that had the newcomer's
	 * URI before.
	 */
	public List<DeploymentId> idsBeside(MemberUri newcomer) {
		Stream<DeploymentId> published = this.table.all()
			.filter((member) -> !member.isGone() && !member.uri().equals(newcomer))
			.flatMap((member) -> DeploymentId.publishedBy(member).stream());
		return Stream.concat(Stream.of(Objects.requireNonNull(this.own)), published).distinct().toList();
	}

	/**
	 * Judges a node by the ids that it has reported, and remembers the result.
	 * @return whether the node is foreign
	 */
	public boolean judge(MemberUri node, List<DeploymentId> ids) {
		boolean isForeign = !isOnLoopback(node)
				|| idsBeside(node).stream().anyMatch((known) -> ids.stream().anyMatch(known::conflictsWith));
		if (!isForeign) {
			this.foreign.remove(node);
		}
		else if (this.foreign.add(node)) {
			logger.warn("Ignoring {} because it belongs to another deployment on this machine. Give each deployment "
					+ "its own membership.cluster-name and ports. To accept that node, set membership.port here. "
					+ Manual.see("reference/members.md#run-several-nodes-on-a-host-or-none"), node);
		}
		return isForeign;
	}

	/** Returns whether to drop a message. Call this before its rumors are applied. */
	public boolean isFromForeignNode(Message message) {
		MemberUri sender = message.sender();
		if (this.own == null || sender == null || this.table.isSelf(sender)) {
			return false;
		}
		boolean isForeign = message.rumors()
			.stream()
			.filter((rumor) -> rumor.uri().equals(sender))
			.findFirst()
			.map(this::isForeign)
			.orElseGet(() -> isKnownAsForeign(sender));
		if (isForeign) {
			this.output.observer().dropped(DropReason.OTHER_CLUSTER);
		}
		return isForeign;
	}

	/** Returns whether to ignore a rumor about another node. */
	boolean rejects(Rumor rumor) {
		return this.own != null && !(rumor.isGone() && !this.table.isUnknown(rumor.uri())) && isForeign(rumor);
	}

	private boolean isForeign(Rumor rumor) {
		return (rumor.payload() != null && !rumor.isGone()) ? judge(rumor.uri(), DeploymentId.publishedBy(rumor))
				: isKnownAsForeign(rumor.uri());
	}

	private boolean isKnownAsForeign(MemberUri node) {
		return this.foreign.contains(node) || !isOnLoopback(node);
	}

}
