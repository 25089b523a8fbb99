package io.membership.spring.boot.autoconfigure.discovery.internal.balancing;

import io.membership.spring.boot.autoconfigure.discovery.MembershipDiscoveryProperties;
import io.membership.spring.boot.autoconfigure.internal.property.MembershipPropertyBinder;

import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * Matches if a load balancing setting is turned on for all services or for at least one.
 */
public abstract class OnAnyServiceCondition extends SpringBootCondition {

	private final String setting;

	private OnAnyServiceCondition(String setting) {
		this.setting = setting;
	}

	abstract boolean isTurnedOn(MembershipDiscoveryProperties properties);

	@Override
	public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
		boolean matches = isTurnedOn(MembershipPropertyBinder
			.bind(Binder.get(context.getEnvironment()), "membership.discovery",
					Bindable.of(MembershipDiscoveryProperties.class))
			.orElseGet(MembershipDiscoveryProperties::new));
		return new ConditionOutcome(matches, (matches ? "A" : "No") + " service has the setting " + this.setting);
	}

	/** The condition for {@code balance-zones}. */
	public static final class BalanceZones extends OnAnyServiceCondition {

		BalanceZones() {
			super("balance-zones");
		}

		@Override
		boolean isTurnedOn(MembershipDiscoveryProperties properties) {
			return properties.isBalanceZones() || properties.getServices()
				.values()
				.stream()
				.anyMatch((service) -> Boolean.TRUE.equals(service.getBalanceZones()));
		}

	}

	/** The condition for {@code affinity.attribute}. */
	public static final class AffinityAttribute extends OnAnyServiceCondition {

		AffinityAttribute() {
			super("affinity.attribute");
		}

		@Override
		boolean isTurnedOn(MembershipDiscoveryProperties properties) {
			return properties.getAffinity().getAttribute() != null || properties.getServices()
				.values()
				.stream()
				.anyMatch((service) -> service.getAffinity().getAttribute() != null);
		}

	}

}
