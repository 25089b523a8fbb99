package io.membership.spring.boot.autoconfigure.internal.property;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

import org.springframework.context.annotation.Conditional;

/**
 * {@link Conditional @Conditional} that matches if a switch below {@code membership} is
 * on. Spring Boot's conditions compare the text with {@code true}; this one reads it as
 * {@link MembershipBinder} does, so {@code yes} and {@code "true"} are on, and what is
 * neither on nor off stops the start.
 */
@Target({ ElementType.TYPE, ElementType.METHOD })
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Conditional(OnMembershipSwitchCondition.class)
public @interface ConditionalOnMembershipSwitch {

	/**
	 * The name of the property, such as {@code membership.enabled}.
	 * @return the name
	 */
	String name();

	/**
	 * Whether the switch is on if it is not set, or empty.
	 * @return its default
	 */
	boolean matchIfMissing() default false;

}
