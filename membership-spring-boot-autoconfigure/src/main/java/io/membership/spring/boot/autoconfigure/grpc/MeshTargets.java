package io.membership.spring.boot.autoconfigure.grpc;

import java.net.URI;
import java.util.Objects;

import io.grpc.ManagedChannelBuilder;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.membership.Membership;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.env.Environment;
import org.springframework.grpc.client.GrpcChannelBuilderCustomizer;
import org.springframework.util.Assert;
import org.springframework.util.StringUtils;

/**
 * Makes the scheme {@code membership} known to gRPC. That has one registry for all
 * applications in a process, so each channel is told whose it is.
 *
 * @param <T> the builder of channels
 */
final class MeshTargets<T extends ManagedChannelBuilder<T>> extends NameResolverProvider
		implements GrpcChannelBuilderCustomizer<T>, InitializingBean, DisposableBean {

	private static final String SCHEME = "membership";

	private static final NameResolver.Args.Key<MeshTargets<?>> APPLICATION = NameResolver.Args.Key.create(SCHEME);

	private final Membership membership;

	private final boolean includeSuspects;

	private final Environment environment;

	MeshTargets(Membership membership, boolean includeSuspects, Environment environment) {
		this.membership = membership;
		this.includeSuspects = includeSuspects;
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

	/** By itself gRPC would send all calls to the first server. */
	@Override
	public void customize(String channel, T builder) {
		String target = Binder.get(this.environment)
			.bind(ConfigurationPropertyName.adapt("spring.grpc.client.channel." + channel + ".target", '.'),
					Bindable.of(String.class))
			.orElseGet(() -> this.environment.resolvePlaceholders(channel));
		if (target.startsWith(SCHEME + ":/")) {
			builder.setNameResolverArg(APPLICATION, this).defaultLoadBalancingPolicy("round_robin");
		}
	}

	@Override
	public @Nullable NameResolver newNameResolver(URI target, NameResolver.Args args) {
		if (!SCHEME.equals(target.getScheme())) {
			return null;
		}
		if (target.isOpaque()) {
			// membership:9090 is a host of that name
			NameResolverRegistry others = NameResolverRegistry.getDefaultRegistry();
			return others.asFactory().newNameResolver(URI.create(others.getDefaultScheme() + ":///" + target), args);
		}
		String service = StringUtils.trimLeadingCharacter(target.getSchemeSpecificPart(), '/');
		Assert.hasText(service, () -> "The target " + target + " names no service, as membership:///orders does");
		MeshTargets<?> owner = Objects.requireNonNullElse(args.getArg(APPLICATION), this);
		return new MeshNameResolver(service, owner.membership, owner.includeSuspects, args);
	}

	@Override
	public String getDefaultScheme() {
		return SCHEME;
	}

	@Override
	protected boolean isAvailable() {
		return true;
	}

	/** The lowest: a target without a scheme is not ours. */
	@Override
	protected int priority() {
		return 0;
	}

}
