package io.membership.spring.boot.autoconfigure.discovery;

import java.util.List;
import java.util.function.BiConsumer;

import io.membership.InvalidPayloadException;
import io.membership.spring.boot.autoconfigure.internal.NodeCompanion;
import io.membership.spring.boot.autoconfigure.internal.property.InvalidMembershipPropertyException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.cloud.client.discovery.event.InstancePreRegisteredEvent;
import org.springframework.cloud.client.discovery.event.InstanceRegisteredEvent;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistration;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.RegistrationLifecycle;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ApplicationContextEvent;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.SmartApplicationListener;

/**
 * Registers this application as a service instance and publishes its readiness.
 * Registration happens after the web servers have bound their ports and before the node
 * joins, so other members receive a complete description from the start. If the node's
 * context has no web server, this class uses the server and the readiness of the first
 * child context that has one.
 * <p>
 * This class does not extend Spring Cloud's {@code AbstractAutoServiceRegistration},
 * which requires a web server and registers the management port as a second service. It
 * publishes the same events and honors the same properties.
 * <p>
 * The registration is a payload entry, so it is sent when the node joins and ends when
 * the node leaves. Readiness is a fixed-size number in that entry, so an instance can
 * refuse traffic even if its payload is full.
 */
final class MembershipAutoServiceRegistration extends NodeCompanion
		implements AutoServiceRegistration, SmartApplicationListener {

	private static final Logger logger = LoggerFactory.getLogger(MembershipAutoServiceRegistration.class);

	private final MembershipServiceRegistry registry;

	private final MembershipRegistration registration;

	private final LocalService service;

	private final ApplicationContext context;

	private final List<RegistrationLifecycle<Registration>> lifecycles;

	/**
	 * Creates an automatic registration.
	 * @param registry the registry to register with
	 * @param registration this application's registration
	 * @param context the context that provides the readiness and receives the
	 * registration events
	 * @param membershipPhase the lifecycle phase of the node
	 * @param lifecycles the application's registration callbacks, in order
	 */
	MembershipAutoServiceRegistration(MembershipServiceRegistry registry, MembershipRegistration registration,
			ApplicationContext context, int membershipPhase, List<RegistrationLifecycle<Registration>> lifecycles) {
		super(around(membershipPhase));
		this.registry = registry;
		this.registration = registration;
		this.service = registration.service();
		this.context = context;
		this.lifecycles = List.copyOf(lifecycles);
	}

	@Override
	public void start() {
		lookForContainer(this.context);
		this.context.publishEvent(new InstancePreRegisteredEvent(this, this.registration));
		this.lifecycles.forEach((lifecycle) -> lifecycle.postProcessBeforeStartRegister(this.registration));
		try {
			this.registry.register(this.registration);
		}
		catch (InvalidPayloadException ex) {
			throw new InvalidMembershipPropertyException(MembershipDiscoveryProperties.PREFIX + ".metadata", null,
					String.valueOf(ex.getMessage()),
					"Shorten the metadata, or raise 'membership.max-packet-size' on all members.");
		}
		setRunning(true);
		this.lifecycles.forEach((lifecycle) -> lifecycle.postProcessAfterStartRegister(this.registration));
		this.context.publishEvent(new InstanceRegisteredEvent<>(this, this.registration));
	}

	@Override
	public void stop() {
		tellAll(RegistrationLifecycle::postProcessBeforeStopRegister);
		this.registry.deregister(this.registration);
		setRunning(false);
		tellAll(RegistrationLifecycle::postProcessAfterStopRegister);
	}

	/** Calls every callback. A failing callback must not prevent the shutdown. */
	private void tellAll(BiConsumer<RegistrationLifecycle<Registration>, Registration> step) {
		for (RegistrationLifecycle<Registration> lifecycle : this.lifecycles) {
			try {
				step.accept(lifecycle, this.registration);
			}
			catch (RuntimeException ex) {
				logger.warn("RegistrationLifecycle {} failed during deregistration", lifecycle, ex);
			}
		}
	}

	@Override
	public boolean supportsEventType(Class<? extends ApplicationEvent> type) {
		return AvailabilityChangeEvent.class.isAssignableFrom(type)
				|| ApplicationContextEvent.class.isAssignableFrom(type) || LocalServer.isAnnouncedBy(type);
	}

	@Override
	public void onApplicationEvent(ApplicationEvent event) {
		if (event instanceof AvailabilityChangeEvent<?> change) {
			if (change.getState() instanceof ReadinessState state && !isForeign(event.getSource())) {
				tell(state);
			}
		}
		else if (event instanceof ContextRefreshedEvent refreshed) {
			lookForContainer(refreshed.getApplicationContext());
		}
		else if (event instanceof ContextClosedEvent && event.getSource() == this.service.servingContext()) {
			tell(ReadinessState.REFUSING_TRAFFIC);
		}
		else {
			offer(LocalServer.announcedBy(event));
		}
	}

	private void lookForContainer(ApplicationContext deployed) {
		if (!isServed()) {
			MembershipDiscoveryProperties properties = this.service.properties();
			offer(LocalServer.containerOf(deployed, properties.getPort(), properties.getSecure()));
		}
	}

	private boolean isServed() {
		return this.service.servingContext() instanceof ConfigurableApplicationContext serving && serving.isActive();
	}

	private void offer(@Nullable LocalServer server) {
		if (server == null) {
			return;
		}
		boolean isRestart = server.context() == this.service.servingContext();
		if (isServed() && !isRestart) {
			logger.info("Not registering an additional web server, because a node registers only one service: port={}",
					server.port());
			return;
		}
		this.service.setServer(server);
		if (server.context() != this.context) {
			// Only a context started by SpringApplication publishes its readiness, and
			// not again after a restart
			boolean willTell = !isRestart && server.context().containsLocalBean("springApplicationArguments");
			tell(willTell ? ReadinessState.REFUSING_TRAFFIC : ReadinessState.ACCEPTING_TRAFFIC);
		}
	}

	private void tell(ReadinessState state) {
		try {
			this.registry.setReady(state == ReadinessState.ACCEPTING_TRAFFIC);
		}
		catch (RuntimeException ex) {
			// The failure must not abort the startup or shutdown of the context
			logger.warn("Failed to publish the readiness state {} to the cluster", state, ex);
		}
	}

	/**
	 * Returns whether an event comes from an unrelated context. For example, the
	 * management server's child context propagates its events to the parent.
	 */
	private boolean isForeign(Object source) {
		return source instanceof ApplicationContext other && other != this.context
				&& other != this.service.servingContext();
	}

}
