package io.membership.spring.boot.autoconfigure.internal.property;

import org.springframework.boot.autoconfigure.condition.ConditionMessage;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.Order;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * The condition behind {@link ConditionalOnMembershipBooleanProperty}. It has the same
 * order as Spring Boot's property conditions.
 */
@Order(Ordered.HIGHEST_PRECEDENCE + 40)
final class OnMembershipBooleanPropertyCondition extends SpringBootCondition {

	@Override
	public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
		MergedAnnotation<?> annotation = metadata.getAnnotations().get(ConditionalOnMembershipBooleanProperty.class);
		String name = annotation.getString("name");
		boolean isOn = MembershipPropertyBinder.isEnabled(Binder.get(context.getEnvironment()), name,
				annotation.getBoolean("matchIfMissing"));
		return new ConditionOutcome(isOn, ConditionMessage.forCondition(ConditionalOnMembershipBooleanProperty.class)
			.because(name + (isOn ? " is on" : " is off")));
	}

}
