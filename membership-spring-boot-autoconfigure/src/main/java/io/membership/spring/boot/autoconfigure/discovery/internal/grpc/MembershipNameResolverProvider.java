package io.membership.spring.boot.autoconfigure.discovery.internal.grpc;

import java.net.URI;
import java.util.Objects;

import io.grpc.ManagedChannelBuilder;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.membership.spring.boot.autoconfigure.discovery.internal.index.ServiceLookup;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.boot.context.properties.bind.BindResult;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.env.Environment;
import org.springframework.grpc.client.GrpcChannelBuilderCustomizer;
import org.springframework.util.Assert;
import org.springframework.util.StringUtils;

/**
 * Registers the {@code membership} target scheme with gRPC.
 * <p>
 * All applications in a JVM share gRPC's resolver registry. For example, gRPC may ask the
 * provider of application A to resolve a channel of application B. That channel must
 * still use B's membership node. Each provider therefore stores a reference to itself in
 * the channels of its own application. In the example, A's provider follows the reference
 * to B's provider, and creates a resolver for B's node.
 *
 * @param <T> the type of the channel builder
 */
public final class MembershipNameResolverProvider<T extends ManagedChannelBuilder<T>> extends NameResolverProvider
		implements GrpcChannelBuilderCustomizer<T>, InitializingBean, DisposableBean {

	private static final String SCHEME = "membership";

	private static final String POLICY_PROPERTY = "default.load-balancing-policy";

	private static final NameResolver.Args.Key<MembershipNameResolverProvider<?>> OWNER_KEY = NameResolver.Args.Key
		.create(SCHEME);

	private final ServiceLookup lookup;

	private final Environment environment;

	public MembershipNameResolverProvider(ServiceLookup lookup, Environment environment) {
		this.lookup = lookup;
		this.environment = environment;
	}

	@Override
	public void afterPropertiesSet() {
		NameResolverRegistry.getDefaultRegistry().register(this);
	}

	@Override
	public void destroy() {
		NameResolverRegistry.getDefaultRegistry().deregister(this);
	}

	/**
	 * Enables round robin unless the application has configured a policy. The default
	 * policy of gRPC would send all calls to the first server.
	 */
	@Override
	public void customize(String channel, T builder) {
		String target = channelProperty(channel, "target")
			.orElseGet(() -> this.environment.resolvePlaceholders(channel));
		if (!target.startsWith(SCHEME + ":/")) {
			return;
		}
		builder.setNameResolverArg(OWNER_KEY, this);
		// Spring Boot applies the settings of the channel "default" to unlisted channels
		if (!channelProperty(channel, POLICY_PROPERTY).isBound()
				&& !channelProperty("default", POLICY_PROPERTY).isBound()) {
			builder.defaultLoadBalancingPolicy("round_robin");
		}
	}

	private BindResult<String> channelProperty(String channel, String name) {
		return Binder.get(this.environment)
			.bind(ConfigurationPropertyName.adapt("spring.grpc.client.channel." + channel + "." + name, '.'),
					Bindable.of(String.class));
	}

	@Override
	public @Nullable NameResolver newNameResolver(URI target, NameResolver.Args args) {
		if (!SCHEME.equals(target.getScheme())) {
			return null;
		}
		if (target.isOpaque()) {
			// A target without slashes, such as membership:9090, means the host
			// "membership" and a port. Pass it to gRPC's default resolver.
			NameResolverRegistry registry = NameResolverRegistry.getDefaultRegistry();
			return registry.asFactory()
				.newNameResolver(URI.create(registry.getDefaultScheme() + ":///" + target), args);
		}
		String service = StringUtils.trimLeadingCharacter(target.getSchemeSpecificPart(), '/');
		Assert.hasText(service, () -> "The gRPC target " + target
				+ " has no service ID. For a service named 'orders', use membership:///orders.");
		MembershipNameResolverProvider<?> owner = Objects.requireNonNullElse(args.getArg(OWNER_KEY), this);
		return new MembershipNameResolver(service, owner.lookup, args);
	}

	@Override
	public String getDefaultScheme() {
		return SCHEME;
	}

	@Override
	protected boolean isAvailable() {
		return true;
	}

	/**
	 * Returns the lowest priority, so that this provider is not used for targets without
	 * a scheme.
	 */
	@Override
	protected int priority() {
		return 0;
	}

}
