package io.membership.spring.boot.autoconfigure.grpc;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Executor;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.membership.Member;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.Membership;
import io.membership.MembershipEvent;
import io.membership.MembershipListener;
import io.membership.Subscription;
import io.membership.spring.boot.autoconfigure.internal.service.ServiceDescription;
import io.membership.spring.boot.autoconfigure.internal.service.ServiceState;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC {@link NameResolver} that updates a channel whenever the servers of a service
 * change. It reads the member list directly, because discovery clients omit members
 * without a web server. All mutable state is confined to the channel's synchronization
 * context.
 */
final class MembershipNameResolver extends NameResolver implements MembershipListener {

	private final String service;

	private final Membership membership;

	private final boolean includeSuspects;

	private final Executor syncContext;

	/**
	 * The executor for work that must run outside the threads of the channel and the
	 * node, such as blocking DNS lookups.
	 */
	private final Executor offloadExecutor;

	private final Map<MemberUri, InetSocketAddress> servers = new TreeMap<>();

	private @Nullable Listener2 listener;

	private @Nullable Subscription subscription;

	MembershipNameResolver(String service, Membership membership, boolean includeSuspects, Args args) {
		this.service = service;
		this.membership = membership;
		this.includeSuspects = includeSuspects;
		this.syncContext = args.getSynchronizationContext();
		this.offloadExecutor = Objects.requireNonNull(args.getOffloadExecutor());
	}

	@Override
	public String getServiceAuthority() {
		return this.service;
	}

	@Override
	public void start(Listener2 newListener) {
		this.listener = newListener;
		this.subscription = this.membership.subscribe(this);
		this.membership.members().keySet().forEach(this::updateServer);
		refresh();
	}

	@Override
	public void shutdown() {
		this.listener = null;
		if (this.subscription != null) {
			this.subscription.close();
		}
	}

	@Override
	public boolean isPrompt() {
		return true;
	}

	/**
	 * Updates the server address of the member that the event is about.
	 * <p>
	 * This resolver keeps the known addresses when this node leaves the cluster, so that
	 * calls during shutdown still work. When this node rejoins, the resolver removes the
	 * addresses of members that are no longer in the member list.
	 */
	@Override
	public void onEvent(MembershipEvent event) {
		this.offloadExecutor.execute(() -> this.syncContext.execute(() -> {
			boolean hasRejoined = event.member().status() == MemberStatus.ALIVE
					&& event.member().uri().equals(this.membership.myself().uri()) && this.membership.state().running();
			boolean changed = updateServer(event.member().uri());
			if (hasRejoined) {
				changed |= this.servers.keySet().removeIf((uri) -> this.membership.member(uri).isEmpty());
			}
			if (changed) {
				refresh();
			}
		}));
	}

	private boolean updateServer(MemberUri uri) {
		InetSocketAddress address = this.membership.member(uri).map(this::server).orElse(null);
		return !Objects.equals(address, (address != null) ? this.servers.put(uri, address) : this.servers.remove(uri));
	}

	private @Nullable InetSocketAddress server(Member member) {
		boolean isEligible = member.status() == MemberStatus.ALIVE
				|| (this.includeSuspects && member.status() == MemberStatus.SUSPECT);
		ServiceDescription description = isEligible ? ServiceDescription.of(member) : null;
		if (description == null || description.state() != ServiceState.UP
				|| !description.service().equalsIgnoreCase(this.service)) {
			return null;
		}
		ServiceDescription.Location location = description.application(member.uri());
		String portText = description.metadata(GrpcPortPublisher.METADATA_KEY, String.valueOf(location.port()));
		int port = portText.matches("\\d{1,5}") ? Integer.parseInt(portText) : 0;
		return (port > 0 && port <= MemberUri.MAX_PORT) ? InetSocketAddress.createUnresolved(location.host(), port)
				: null;
	}

	/**
	 * Resolves the servers' host names in the background and passes the addresses to the
	 * channel. The addresses are discarded if the set of servers has changed in the
	 * meantime.
	 */
	@Override
	public void refresh() {
		List<InetSocketAddress> unresolved = List.copyOf(this.servers.values());
		this.offloadExecutor.execute(() -> {
			List<EquivalentAddressGroup> resolved = unresolved.stream()
				.map((server) -> new InetSocketAddress(server.getHostString(), server.getPort()))
				.distinct()
				.map(EquivalentAddressGroup::new)
				.toList();
			this.syncContext.execute(() -> {
				if (this.listener != null && unresolved.equals(List.copyOf(this.servers.values()))) {
					notifyListener(this.listener, resolved);
				}
			});
		});
	}

	private void notifyListener(Listener2 target, List<EquivalentAddressGroup> resolved) {
		Status unavailable = Status.UNAVAILABLE.withDescription("No servers available for service: " + this.service);
		target.onResult2(ResolutionResult.newBuilder()
			.setAddressesOrError(resolved.isEmpty() ? StatusOr.fromStatus(unavailable) : StatusOr.fromValue(resolved))
			.build());
	}

}
