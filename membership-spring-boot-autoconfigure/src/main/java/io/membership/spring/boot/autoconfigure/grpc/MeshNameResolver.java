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
final class MeshNameResolver extends NameResolver implements MembershipListener {

	private final String service;

	private final Membership membership;

	private final boolean includeSuspects;

	private final Executor channel;

	/** Runs tasks that must not block the channel or the node. */
	private final Executor aside;

	private final Map<MemberUri, InetSocketAddress> servers = new TreeMap<>();

	private @Nullable Listener2 listener;

	private @Nullable Subscription subscription;

	MeshNameResolver(String service, Membership membership, boolean includeSuspects, Args args) {
		this.service = service;
		this.membership = membership;
		this.includeSuspects = includeSuspects;
		this.channel = args.getSynchronizationContext();
		this.aside = Objects.requireNonNull(args.getOffloadExecutor());
	}

	@Override
	public String getServiceAuthority() {
		return this.service;
	}

	@Override
	public void start(Listener2 newListener) {
		this.listener = newListener;
		this.subscription = this.membership.subscribe(this);
		this.membership.members().keySet().forEach(this::read);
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
	 * Updates the server of the event's member. When this node leaves, the other servers
	 * are kept for the final calls, and stale servers are removed when it rejoins.
	 */
	@Override
	public void onEvent(MembershipEvent event) {
		this.aside.execute(() -> this.channel.execute(() -> {
			boolean isBack = event.member().status() == MemberStatus.ALIVE
					&& event.member().uri().equals(this.membership.myself().uri()) && this.membership.state().running();
			boolean changed = read(event.member().uri());
			if (isBack) {
				changed |= this.servers.keySet().removeIf((uri) -> this.membership.member(uri).isEmpty());
			}
			if (changed) {
				refresh();
			}
		}));
	}

	private boolean read(MemberUri uri) {
		InetSocketAddress now = this.membership.member(uri).map(this::server).orElse(null);
		return !Objects.equals(now, (now != null) ? this.servers.put(uri, now) : this.servers.remove(uri));
	}

	private @Nullable InetSocketAddress server(Member member) {
		boolean lives = member.status() == MemberStatus.ALIVE
				|| (this.includeSuspects && member.status() == MemberStatus.SUSPECT);
		ServiceDescription offer = lives ? ServiceDescription.of(member) : null;
		if (offer == null || offer.state() != ServiceState.UP || !offer.service().equalsIgnoreCase(this.service)) {
			return null;
		}
		ServiceDescription.Location place = offer.application(member.uri());
		String told = offer.metadata(GrpcPort.METADATA, String.valueOf(place.port()));
		int port = told.matches("\\d{1,5}") ? Integer.parseInt(told) : 0;
		return (port > 0 && port <= MemberUri.MAX_PORT) ? InetSocketAddress.createUnresolved(place.host(), port) : null;
	}

	/**
	 * Resolves host names in the background. The result is discarded if the servers
	 * changed in the meantime.
	 */
	@Override
	public void refresh() {
		List<InetSocketAddress> named = List.copyOf(this.servers.values());
		this.aside.execute(() -> {
			List<EquivalentAddressGroup> found = named.stream()
				.map((server) -> new InetSocketAddress(server.getHostString(), server.getPort()))
				.distinct()
				.map(EquivalentAddressGroup::new)
				.toList();
			this.channel.execute(() -> {
				if (this.listener != null && named.equals(List.copyOf(this.servers.values()))) {
					tell(this.listener, found);
				}
			});
		});
	}

	private void tell(Listener2 whom, List<EquivalentAddressGroup> found) {
		Status none = Status.UNAVAILABLE.withDescription("No servers available for service: " + this.service);
		whom.onResult2(ResolutionResult.newBuilder()
			.setAddressesOrError(found.isEmpty() ? StatusOr.fromStatus(none) : StatusOr.fromValue(found))
			.build());
	}

}
