package io.membership.spring.boot.autoconfigure.internal.property;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

import org.springframework.context.annotation.Conditional;

/**
 * {@link Conditional @Conditional} that matches if a boolean {@code membership.*}
 * property is true. <pre class="code">
 * &#064;AutoConfiguration
 * &#064;ConditionalOnMembershipBooleanProperty(name = "membership.enabled", matchIfMissing = true)
 * public final class MembershipAutoConfiguration {
 * }
 * </pre>
 * <p>
 * Spring Boot's conditions compare the raw text with {@code true}. This condition binds
 * the value with {@link MembershipPropertyBinder}, so {@code yes} and a quoted
 * {@code "true"} also match, and a value that is not a boolean makes startup fail.
 */
@Target({ ElementType.TYPE, ElementType.METHOD })
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Conditional(OnMembershipBooleanPropertyCondition.class)
public @interface ConditionalOnMembershipBooleanProperty {

	/**
	 * The full name of the property, such as {@code membership.enabled}.
	 * @return the property name
	 */
	String name();

	/**
	 * Whether the condition matches if the property is missing or empty.
	 * @return the default value of the property
	 */
	boolean matchIfMissing() default false;

}
