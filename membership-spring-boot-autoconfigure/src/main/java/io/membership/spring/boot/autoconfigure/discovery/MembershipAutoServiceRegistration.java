package io.membership.spring.boot.autoconfigure.discovery;

import java.util.List;
import java.util.function.BiConsumer;

import io.membership.InvalidPayloadException;
import io.membership.spring.boot.autoconfigure.discovery.internal.registration.LocalWebServer;
import io.membership.spring.boot.autoconfigure.internal.BeforeOrAfterNodeLifecycle;
import io.membership.spring.boot.autoconfigure.internal.advice.SharedAdvice;
import io.membership.spring.boot.autoconfigure.internal.property.InvalidMembershipPropertyException;
import io.membership.support.Identity;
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
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.ContextStartedEvent;
import org.springframework.context.event.SmartApplicationListener;

/**
 * Registers this application as a service instance and publishes its readiness.
 * Registration happens after the web servers have bound their ports and before the node
 * joins. Other members therefore receive a complete service description from the start.
 * <p>
 * The node's application context may have no web server. This class then registers the
 * first child context that has a web server, and publishes the readiness of that child
 * context.
 * <p>
 * The registration is an entry in the node's payload. The entry is sent when the node
 * joins, and the registration ends when the node leaves. The states ready and not ready
 * take the same number of bytes. A readiness change therefore needs no extra space and
 * succeeds even if the payload is full.
 * <p>
 * This class publishes the same events and honors the same properties as Spring Cloud's
 * {@code AbstractAutoServiceRegistration}. That class is unsuitable as a base class for
 * two reasons. It requires a web server, and it registers the management port as a second
 * service.
 */
final class MembershipAutoServiceRegistration extends BeforeOrAfterNodeLifecycle
		implements AutoServiceRegistration, SmartApplicationListener {

	private static final Logger logger = LoggerFactory.getLogger(MembershipAutoServiceRegistration.class);

	private final MembershipServiceRegistry registry;

	private final MembershipRegistration registration;

	private final LocalServiceDescriber describer;

	private final ApplicationContext context;

	private final List<RegistrationLifecycle<Registration>> lifecycles;

	/**
	 * @param registry the registry to register with
	 * @param context the context that provides the readiness and receives the
	 * registration events
	 * @param lifecycles the application's registration callbacks, in order
	 */
	MembershipAutoServiceRegistration(MembershipServiceRegistry registry, MembershipRegistration registration,
			ApplicationContext context, int membershipPhase, List<RegistrationLifecycle<Registration>> lifecycles) {
		super(phaseBefore(membershipPhase));
		this.registry = registry;
		this.registration = registration;
		this.describer = registration.describer();
		this.context = context;
		this.lifecycles = List.copyOf(lifecycles);
	}

	@Override
	public void start() {
		detectContainer(this.context);
		this.context.publishEvent(new InstancePreRegisteredEvent(this, this.registration));
		this.lifecycles.forEach((lifecycle) -> lifecycle.postProcessBeforeStartRegister(this.registration));
		try {
			this.registry.register(this.registration);
		}
		catch (InvalidPayloadException ex) {
			throw new InvalidMembershipPropertyException(MembershipDiscoveryProperties.PREFIX + ".metadata", null,
					String.valueOf(ex.getMessage()),
					"Shorten the metadata in 'membership.discovery.metadata' or 'membership.payload'. "
							+ SharedAdvice.METADATA_LIMIT);
		}
		setRunning(true);
		this.lifecycles.forEach((lifecycle) -> lifecycle.postProcessAfterStartRegister(this.registration));
		this.context.publishEvent(new InstanceRegisteredEvent<>(this, this.registration));
	}

	@Override
	public void stop() {
		invokeLifecycles(RegistrationLifecycle::postProcessBeforeStopRegister);
		this.registry.endRegistration();
		setRunning(false);
		invokeLifecycles(RegistrationLifecycle::postProcessAfterStopRegister);
	}

	/** Calls every callback. A failing callback must not prevent the shutdown. */
	private void invokeLifecycles(BiConsumer<RegistrationLifecycle<Registration>, Registration> callback) {
		for (RegistrationLifecycle<Registration> lifecycle : this.lifecycles) {
			try {
				callback.accept(lifecycle, this.registration);
			}
			catch (RuntimeException ex) {
				logger.warn(
						"The RegistrationLifecycle bean {} failed while this instance was deregistering from "
								+ "service discovery. Deregistration continues. The exception below shows the cause.",
						lifecycle, ex);
			}
		}
	}

	@Override
	public boolean supportsEventType(Class<? extends ApplicationEvent> type) {
		return AvailabilityChangeEvent.class.isAssignableFrom(type)
				|| ContextRefreshedEvent.class.isAssignableFrom(type)
				|| ContextStartedEvent.class.isAssignableFrom(type) || LocalWebServer.isStartEvent(type);
	}

	@Override
	public void onApplicationEvent(ApplicationEvent event) {
		switch (event) {
			case AvailabilityChangeEvent<?> change -> {
				if (change.getState() instanceof ReadinessState state && !isUnrelatedContext(event.getSource())) {
					publishReadiness(state);
				}
			}
			case ContextRefreshedEvent refreshed -> detectContainer(refreshed.getApplicationContext());
			case ContextStartedEvent _ -> {
				// The node keeps running during a restart, but a random port changes
				this.registry.republish();
			}
			default -> registerServer(LocalWebServer.fromEvent(event));
		}
	}

	private void detectContainer(ApplicationContext deployed) {
		if (!hasActiveServer()) {
			MembershipDiscoveryProperties properties = this.describer.properties();
			registerServer(LocalWebServer.fromContainer(deployed, properties.getPort(), properties.getSecure()));
		}
	}

	private boolean hasActiveServer() {
		return this.describer.servingContext() instanceof ConfigurableApplicationContext serving && serving.isActive();
	}

	private void registerServer(@Nullable LocalWebServer server) {
		if (server == null) {
			return;
		}
		boolean isRestart = Identity.isSame(server.context(), this.describer.servingContext());
		if (hasActiveServer() && !isRestart) {
			logger.info(
					"This application has an additional web server on port {}. That server is not registered "
							+ "for service discovery, because each application registers only one service.",
					server.port());
			return;
		}
		this.describer.setServer(server);
		if (!Identity.isSame(server.context(), this.context)) {
			// If the child context will publish a readiness event, refuse traffic until
			// that event. Otherwise, accept traffic now. A child context publishes the
			// event only on its first start, and only if SpringApplication started the
			// context.
			boolean publishesReadiness = !isRestart && server.context().containsLocalBean("springApplicationArguments");
			publishReadiness(publishesReadiness ? ReadinessState.REFUSING_TRAFFIC : ReadinessState.ACCEPTING_TRAFFIC);
		}
	}

	private void publishReadiness(ReadinessState state) {
		try {
			this.registry.setReady(state == ReadinessState.ACCEPTING_TRAFFIC && !isClosing(this.context)
					&& !isClosing(this.describer.servingContext()));
		}
		catch (RuntimeException ex) {
			// The failure must not abort the startup or shutdown of the context
			logger.warn("Failed to publish the readiness state {} to the cluster. Other instances will keep "
					+ "routing requests based on this instance's previous state.", state, ex);
		}
	}

	private static boolean isClosing(@Nullable ApplicationContext candidate) {
		return candidate instanceof ConfigurableApplicationContext configurable && configurable.isClosed();
	}

	/**
	 * Returns {@code true} if the event source is an application context that contains
	 * neither the node nor the registered web server. An example is the management
	 * server's child context, whose events also reach this listener.
	 */
	private boolean isUnrelatedContext(Object source) {
		return source instanceof ApplicationContext other && !Identity.isSame(other, this.context)
				&& !Identity.isSame(other, this.describer.servingContext());
	}

}
