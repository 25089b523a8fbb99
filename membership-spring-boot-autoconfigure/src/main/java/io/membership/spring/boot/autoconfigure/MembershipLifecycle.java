package io.membership.spring.boot.autoconfigure;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;

import io.membership.InvalidPayloadException;
import io.membership.MemberUri;
import io.membership.Membership;
import io.membership.MembershipCipher;
import io.membership.MembershipState;
import io.membership.NoAdvertisableAddressException;
import io.membership.UnroutableAddressException;
import io.membership.net.Platform;
import io.membership.net.SelfCheck;
import io.membership.spring.boot.autoconfigure.internal.node.HeldTcpPort;
import io.membership.spring.boot.autoconfigure.internal.node.LocalMembershipPortPropertySource;
import io.membership.spring.boot.autoconfigure.internal.node.MembershipFactory;
import io.membership.spring.boot.autoconfigure.internal.property.AdvertisedHost;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.context.SmartLifecycle;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Joins the mesh when the application is about to be ready, and leaves it before the
 * application stops serving. Can be started and stopped any number of times.
 */
public final class MembershipLifecycle implements SmartLifecycle {

	private static final Logger logger = LoggerFactory.getLogger(MembershipLifecycle.class);

	private final Platform platform;

	private final Membership membership;

	private final AdvertisedHost advertised;

	private final int phase;

	private final MembershipConnectionDetails connectionDetails;

	private final MembershipEventPublisher publisher;

	private final ConfigurableEnvironment environment;

	private volatile boolean running;

	/**
	 * Creates a lifecycle.
	 * @param platform the machine that the node runs on
	 * @param membership the node to start and to stop
	 * @param properties the configuration of the node, of which later changes do not
	 * count
	 * @param connectionDetails the members to greet
	 * @param publisher who publishes the events of the node
	 * @param environment where {@code local.membership.port} is found
	 */
	public MembershipLifecycle(Platform platform, Membership membership, MembershipProperties properties,
			MembershipConnectionDetails connectionDetails, MembershipEventPublisher publisher,
			ConfigurableEnvironment environment) {
		this.platform = platform;
		this.membership = membership;
		this.advertised = AdvertisedHost.of(properties);
		this.phase = properties.getLifecycle().getPhase();
		this.connectionDetails = connectionDetails;
		this.publisher = publisher;
		this.environment = environment;
	}

	@Override
	public void start() {
		HeldTcpPort.forget(this.environment);
		this.advertised.checkResolves(this.platform.names());
		this.publisher.start();
		try {
			this.membership.start();
		}
		catch (RuntimeException ex) {
			this.publisher.stop();
			throw explained(ex);
		}
		this.environment.getPropertySources().addFirst(new LocalMembershipPortPropertySource(this.membership));
		this.running = true;
		try {
			logStart(this.membership.state());
		}
		catch (RuntimeException ex) {
			logger.info("The node did not describe itself: it is a mock, or fails");
			logger.debug("Why the node did not describe itself", ex);
		}
	}

	/** Returns which property is to blame, if it is one. */
	private RuntimeException explained(RuntimeException failure) {
		if (failure instanceof InvalidPayloadException payload) {
			return MembershipFactory.invalidPayload(payload);
		}
		if (failure instanceof NoAdvertisableAddressException none) {
			return this.advertised.missing(none);
		}
		if (failure instanceof UnroutableAddressException unroutable) {
			return this.advertised.unroutable(unroutable);
		}
		return failure;
	}

	private void logStart(MembershipState state) {
		InetSocketAddress address = state.boundAddress();
		String bound = (address != null) ? text(address) : "nothing";
		MembershipCipher cipher = this.membership.isEncrypted() ? this.membership.encryption().cipher()
				: MembershipCipher.NONE;
		MemberUri self = this.membership.myself().uri();
		SelfCheck check = new SelfCheck(this.platform);
		List<InetAddress> resolved = check.addresses(self.host());
		logger.info("Joined as member: bound={} advertised={} resolved={} seeds={} cipher={}", bound, self,
				resolved.stream().map(InetAddress::getHostAddress).toList(), this.connectionDetails.getSeeds(), cipher);
		if (!resolved.isEmpty() && resolved.stream().noneMatch(check::isOwn)) {
			logger.warn("No address of this host is among those of {}, at which others are told to reach this node:"
					+ " they do if something forwards UDP port {} to it. If nothing does, correct"
					+ " 'membership.advertise'.", self.host(), self.port());
		}
		if (cipher == MembershipCipher.NONE && address != null && !address.getAddress().isLoopbackAddress()) {
			logger.warn("Datagrams are not encrypted: everybody who reaches {}/udp can read what members say, and"
					+ " speak as one. Set 'membership.encryption.key', or protect the network.", bound);
		}
		if (cipher == MembershipCipher.AES_256_CBC) {
			logger.warn(
					"Datagrams are encrypted with {}, which hides them but does not authenticate them: they can be"
							+ " replayed and altered. Only members of a Tarantool mesh need it; others should set"
							+ " 'membership.encryption.cipher' to {}.",
					MembershipCipher.AES_256_CBC, MembershipCipher.AES_256_GCM);
		}
	}

	private static String text(InetSocketAddress address) {
		return MemberUri.of(address.getAddress().getHostAddress(), address.getPort()).toString();
	}

	@Override
	public void stop() {
		try {
			HeldTcpPort.remember(this.membership, this.environment);
			this.membership.close();
		}
		finally {
			this.publisher.stop();
			this.environment.getPropertySources().remove(LocalMembershipPortPropertySource.NAME);
			this.running = false;
		}
	}

	/**
	 * Stops on the thread that closes the context. That may be the one of a listener, for
	 * which the node does not wait then: it would wait for itself.
	 */
	@Override
	public void stop(Runnable callback) {
		try {
			stop();
		}
		catch (RuntimeException ex) {
			logger.warn("Leaving the mesh failed", ex);
		}
		finally {
			callback.run();
		}
	}

	@Override
	public boolean isRunning() {
		return this.running;
	}

	@Override
	public int getPhase() {
		return this.phase;
	}

	/**
	 * Tests pause their contexts when they change to another one; a member that comes and
	 * goes with them would disturb the rest.
	 */
	@Override
	public boolean isPauseable() {
		return false;
	}

}
