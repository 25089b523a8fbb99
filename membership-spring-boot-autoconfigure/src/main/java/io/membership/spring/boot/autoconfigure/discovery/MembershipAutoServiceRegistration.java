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
 * Registers this application once its servers have ports and before the node joins, so
 * that the first thing that others hear of it is complete; and tells when it is ready.
 * Where the node's context has no web server, the first one below it counts, and so does
 * the readiness of its context.
 * <p>
 * Spring Cloud's {@code AbstractAutoServiceRegistration} is not extended: it needs a web
 * server, and registers the management port as a second service. This class publishes the
 * same events and obeys the same switches.
 * <p>
 * The registration is an entry of the payload, so it travels in the first greeting and
 * ends when the node leaves. Availability is one number in it, so an instance can refuse
 * calls even if its payload is full.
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
	 * @param registry where to register
	 * @param registration what to register
	 * @param context whose readiness counts, and whose listeners are told
	 * @param membershipPhase when the node starts and stops
	 * @param lifecycles what the application does before and after, in order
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
					"Shorten it, or raise 'membership.max-packet-size' on all members.");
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

	/** The application stops, whatever they do. */
	private void tellAll(BiConsumer<RegistrationLifecycle<Registration>, Registration> step) {
		for (RegistrationLifecycle<Registration> lifecycle : this.lifecycles) {
			try {
				step.accept(lifecycle, this.registration);
			}
			catch (RuntimeException ex) {
				logger.warn("{} failed while the registration ended", lifecycle, ex);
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
			logger.info("A node offers one service, so a further web server is not found in the mesh: port={}",
					server.port());
			return;
		}
		this.service.setServer(server);
		if (server.context() != this.context) {
			// Only a context that SpringApplication starts says when it is ready, and
			// only once
			boolean willTell = !isRestart && server.context().containsLocalBean("springApplicationArguments");
			tell(willTell ? ReadinessState.REFUSING_TRAFFIC : ReadinessState.ACCEPTING_TRAFFIC);
		}
	}

	private void tell(ReadinessState state) {
		try {
			this.registry.setReady(state == ReadinessState.ACCEPTING_TRAFFIC);
		}
		catch (RuntimeException ex) {
			// The context is about to start or to close, which must go on
			logger.warn("The mesh could not be told that this application is {}", state, ex);
		}
	}

	/** A management server has a context of its own, which tells its parent too. */
	private boolean isForeign(Object source) {
		return source instanceof ApplicationContext other && other != this.context
				&& other != this.service.servingContext();
	}

}
