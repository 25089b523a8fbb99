package io.membership.node;

import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;

import io.membership.CidrBlock;
import io.membership.Encryption;
import io.membership.MemberUri;
import io.membership.MembershipBuilder;
import io.membership.MembershipListener;
import io.membership.MembershipObserver;
import io.membership.MembershipOptions;
import io.membership.MembershipTransport;
import io.membership.net.NodeAddress;
import io.membership.net.Platform;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link MembershipBuilder} was told of a node.
 *
 * @param platform the machine
 * @param address where the node is to be reached
 * @param seeds whom it greets
 * @param options the options of the protocol to begin with
 * @param encryption how datagrams are encrypted at first
 * @param clusterName the name of the mesh
 * @param acceptedClusterNames other names under which members are let in
 * @param payload what the node says about itself
 * @param allowedMembers the members to which the view is restricted, or none
 * @param allowedNetworks the networks from which datagrams are read, or none
 * @param snapshotFile where the node remembers whom it knows, or {@code null}
 * @param observers who count what it does
 * @param listeners who receive its events
 * @param transport what carries its datagrams
 * @param serversStarted whether the application's servers have bound their TCP ports
 */
public record NodeSettings(Platform platform, NodeAddress address, Seeds seeds, MembershipOptions options,
		Encryption encryption, String clusterName, Set<String> acceptedClusterNames,
		Map<String, @Nullable Object> payload, Set<MemberUri> allowedMembers, Set<CidrBlock> allowedNetworks,
		@Nullable Path snapshotFile, List<MembershipObserver> observers, List<MembershipListener> listeners,
		MembershipTransport transport, BooleanSupplier serversStarted) {

	public NodeSettings {
		acceptedClusterNames = Set.copyOf(acceptedClusterNames);
		// Values may be null
		payload = Collections.unmodifiableMap(new LinkedHashMap<>(payload));
		allowedMembers = Set.copyOf(allowedMembers);
		allowedNetworks = Set.copyOf(allowedNetworks);
		observers = List.copyOf(observers);
		listeners = List.copyOf(listeners);
	}

}
