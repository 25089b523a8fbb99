package io.membership.spring.boot.autoconfigure.discovery;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.membership.Member;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.Membership;
import io.membership.MembershipEvent;
import io.membership.MembershipListener;
import io.membership.Subscription;
import io.membership.spring.boot.autoconfigure.internal.NodeCompanion;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.cloud.client.ServiceInstance;

/**
 * Keeps the index as the view of the mesh is, and tells who wants to know. The
 * application's own listeners find the services changed, and cannot hold them up.
 * <p>
 * What it takes in is the view at the moment, not the one of the event: so it makes no
 * difference if events wait or were merged. Once the node is about to leave, the index
 * stays as it is, for requests that are still to be answered.
 */
final class ServiceIndexUpdater extends NodeCompanion implements MembershipListener, InitializingBean, DisposableBean {

	private static final Logger logger = LoggerFactory.getLogger(ServiceIndexUpdater.class);

	private final Membership membership;

	private final ServiceInstanceFactory instanceFactory;

	private final ServiceIndex index;

	private final boolean includeSuspects;

	private final List<ServiceChangeListener> listeners;

	private @Nullable Subscription subscription;

	private boolean frozen;

	private long version;

	/**
	 * Creates an updater.
	 * @param membership whose view is taken in
	 * @param index what to keep up to date
	 * @param includeSuspects whether suspects are instances
	 * @param membershipPhase when the node starts and stops
	 * @param listeners who is told, in order
	 */
	ServiceIndexUpdater(Membership membership, ServiceInstanceFactory instanceFactory, ServiceIndex index,
			boolean includeSuspects, int membershipPhase, List<ServiceChangeListener> listeners) {
		super(within(membershipPhase));
		this.membership = membership;
		this.instanceFactory = instanceFactory;
		this.index = index;
		this.includeSuspects = includeSuspects;
		this.listeners = List.copyOf(listeners);
	}

	@Override
	public void afterPropertiesSet() {
		this.subscription = this.membership.subscribe(this);
	}

	@Override
	public void destroy() {
		if (this.subscription != null) {
			this.subscription.close();
		}
	}

	@Override
	public boolean isPrompt() {
		return true;
	}

	@Override
	public void onEvent(MembershipEvent event) {
		MemberUri uri = event.member().uri();
		// When this node itself leaves or comes back there are no events of all the
		// others
		boolean mine = uri.equals(this.membership.myself().uri());
		Change change;
		synchronized (this) {
			if (this.frozen) {
				return;
			}
			change = counted(
					mine ? readAll() : this.index.update(uri, instance(this.membership.member(uri).orElse(null))));
		}
		tell(change);
	}

	@Override
	public void start() {
		Change change;
		synchronized (this) {
			this.frozen = false;
			change = counted(readAll());
		}
		setRunning(true);
		tell(change);
	}

	@Override
	public synchronized void stop() {
		this.frozen = true;
		setRunning(false);
	}

	private Set<String> readAll() {
		Map<MemberUri, ServiceInstance> instances = new HashMap<>();
		this.membership.members().values().forEach((member) -> {
			ServiceInstance instance = instance(member);
			if (instance != null) {
				instances.put(member.uri(), instance);
			}
		});
		return this.index.replaceAll(instances);
	}

	/** Returns what a member is to others: an instance to be called, or none. */
	private @Nullable ServiceInstance instance(@Nullable Member member) {
		return (member != null && isWanted(member.status())) ? this.instanceFactory.create(member) : null;
	}

	private boolean isWanted(MemberStatus status) {
		return status == MemberStatus.ALIVE || (status == MemberStatus.SUSPECT && this.includeSuspects);
	}

	private Change counted(Set<String> services) {
		if (!services.isEmpty()) {
			this.version++;
		}
		return new Change(services, this.version);
	}

	private void tell(Change change) {
		if (change.services().isEmpty()) {
			return;
		}
		for (ServiceChangeListener listener : this.listeners) {
			try {
				listener.servicesChanged(change.services(), change.version());
			}
			catch (RuntimeException ex) {
				logger.warn("A listener failed to take in that services changed: {}", change.services(), ex);
			}
		}
	}

	/** Services that changed, and the number of the change. */
	private record Change(Set<String> services, long version) {

	}

}
