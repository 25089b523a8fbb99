package io.membership.spring.boot.autoconfigure.sharding;

import java.time.Duration;

import io.membership.Membership;
import io.membership.net.Platform;
import io.membership.spring.boot.autoconfigure.internal.ShutdownDeadline;
import io.membership.spring.boot.autoconfigure.internal.property.InvalidMembershipPropertyException;
import io.membership.spring.boot.autoconfigure.internal.trace.ClusterEventTracing;
import io.membership.spring.boot.autoconfigure.internal.trace.MessageTracing;
import io.membership.spring.boot.autoconfigure.node.MembershipAutoConfiguration;
import io.membership.spring.boot.autoconfigure.ownership.MembershipOwnershipProperties;
import io.membership.spring.boot.sharding.ClusterShards;
import io.micrometer.core.instrument.binder.MeterBinder;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.SearchStrategy;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;

/**
 * {@link EnableAutoConfiguration Auto-configuration} for {@link ClusterShards}. It starts
 * no thread and announces nothing until the application declares a job.
 */
@AutoConfiguration(after = MembershipAutoConfiguration.class)
@ConditionalOnBean(Membership.class)
@EnableConfigurationProperties({ MembershipOwnershipProperties.class, MembershipShardingProperties.class })
@Import(ShutdownDeadline.class)
public final class MembershipShardingAutoConfiguration {

	/** The bean is eager, because it must not miss the application's readiness. */
	@Bean("membership.clusterShards")
	@Lazy(false)
	@ConditionalOnMissingBean(value = ClusterShards.class, search = SearchStrategy.CURRENT)
	DefaultClusterShards membershipClusterShards(ConfigurableApplicationContext context, Membership membership,
			MembershipOwnershipProperties ownership, MembershipShardingProperties sharding, ShutdownDeadline deadline,
			ObjectProvider<Platform> platform, ObjectProvider<ClusterEventTracing> tracing) {
		int maxKeys = InvalidMembershipPropertyException.requireInRange(
				MembershipShardingProperties.PREFIX + ".max-keys", sharding.getMaxKeys(), Integer.MAX_VALUE,
				"Use the number of states that fit into the heap.");
		int maxHandlers = InvalidMembershipPropertyException.requireInRange(
				MembershipShardingProperties.PREFIX + ".max-running-handlers", sharding.getMaxRunningHandlers(),
				Integer.MAX_VALUE, "Use a number such as 200.");
		ShardSettings settings = new ShardSettings(ownership.getWeight(), ownership.getMinimumMembers(),
				deadline.remaining(), requirePositive("idle-timeout", sharding.getIdleTimeout(), "2m"), maxKeys,
				requirePositive("write-behind-delay", sharding.getWriteBehindDelay(), "5s"), maxHandlers,
				context.getEnvironment().getProperty("spring.threads.virtual.enabled", Boolean.class, false));
		DefaultClusterShards shards = new DefaultClusterShards(context, membership,
				platform.getIfAvailable(() -> Platform.REAL), settings, new MessageTracing(tracing.getIfUnique()),
				deadline);
		context.addApplicationListener(shards.lifecycle().createListener());
		return shards;
	}

	private static Duration requirePositive(String property, Duration value, String example) {
		if (!value.isPositive()) {
			throw new InvalidMembershipPropertyException(MembershipShardingProperties.PREFIX + "." + property, value,
					"The duration must be positive", "Use a duration such as " + example + ".");
		}
		return value;
	}

	@Bean("membership.shardWithdrawalStep")
	ShardLifecycle.WithdrawalStep membershipShardWithdrawalStep(ConfigurableApplicationContext context) {
		// A parent context stops its own jobs
		return new ShardLifecycle.WithdrawalStep(context.getBeansOfType(DefaultClusterShards.class, false, false)
			.values()
			.stream()
			.map(DefaultClusterShards::lifecycle)
			.toList());
	}

	@Configuration(proxyBeanMethods = false)
	@ConditionalOnClass(MeterBinder.class)
	static class MeterConfiguration {

		/** A test may have replaced the jobs with a mock. */
		@Bean("membership.shardingMetrics")
		MeterBinder membershipShardingMetrics(ObjectProvider<DefaultClusterShards> shards) {
			DefaultClusterShards own = shards.getIfUnique();
			return (own != null) ? new ShardingMetrics(own) : (_) -> {
			};
		}

	}

}
