package io.membership.spring.boot.exclusive;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

import org.springframework.aot.hint.annotation.Reflective;

/**
 * Runs a method of a bean as {@link ExclusiveWork}: in the process that holds the work,
 * and not while another run of that work lasts. Other calls are skipped and return
 * {@code null}.
 * <p>
 * The method may be {@code @Transactional}, or begin transactions itself. It must not be
 * called within one. {@link Lease#current()} returns its lease.
 */
@Target({ ElementType.METHOD, ElementType.ANNOTATION_TYPE })
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Reflective
public @interface Exclusive {

	/**
	 * The name of the work, the same in all processes. It may have placeholders.
	 * @return up to 200 characters
	 */
	String value();

	/**
	 * Whether the last time of a {@code @Scheduled} cron expression is caught up, once,
	 * if nobody ran the method then, or if its process was gone before it committed
	 * anything.
	 * @return {@code false} for what must rather not happen than late
	 */
	boolean catchUp() default true;

}
