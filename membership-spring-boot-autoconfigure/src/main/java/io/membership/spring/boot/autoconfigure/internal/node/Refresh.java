package io.membership.spring.boot.autoconfigure.internal.node;

import java.util.Comparator;

import io.membership.InvalidPayloadException;
import io.membership.spring.boot.autoconfigure.internal.property.InvalidMembershipPropertyException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.Ordered;
import org.springframework.util.StringUtils;

/**
 * Lets the participants of its context take in properties that have changed, each all of
 * its own or none.
 * <p>
 * What the event names is of no use: a property may also change because another one does,
 * to which it refers. Participants read all of theirs.
 */
public final class Refresh implements ApplicationListener<EnvironmentChangeEvent>, Ordered {

	private static final ConfigurationPropertyName SECRET = ConfigurationPropertyName.of("membership.encryption");

	private final ListableBeanFactory beans;

	Refresh(ListableBeanFactory beans) {
		this.beans = beans;
	}

	@Override
	public void onApplicationEvent(EnvironmentChangeEvent event) {
		this.beans.getBeansOfType(Participant.class)
			.values()
			.stream()
			.sorted(Comparator.comparingInt(Participant::order))
			.forEach(Participant::refresh);
	}

	/**
	 * Before properties are bound anew by others, of which one that cannot be bound ends
	 * the event.
	 */
	@Override
	public int getOrder() {
		return HIGHEST_PRECEDENCE;
	}

	/**
	 * Something that follows its properties.
	 *
	 * @param subject what it is, as the beginning of a sentence
	 * @param logger the name of the logger that says why it stays as it is
	 * @param order 0 for the node
	 * @param change applies the properties, or throws and changes nothing
	 */
	public record Participant(String subject, String logger, int order, Runnable change) {

		public void refresh() {
			Logger log = LoggerFactory.getLogger(this.logger);
			try {
				this.change.run();
			}
			catch (BindException ex) {
				log.error("{} stays as it is: Property {} has an invalid value{}", this.subject, ex.getName(),
						reason(ex));
			}
			catch (InvalidMembershipPropertyException | InvalidPayloadException ex) {
				log.error("{} stays as it is: {}", this.subject, ex.getMessage());
			}
			catch (RuntimeException ex) {
				log.error("The properties of {} could not be applied", StringUtils.uncapitalize(this.subject), ex);
			}
		}

		/** Returns why, unless that might quote a key. */
		private static String reason(BindException ex) {
			return SECRET.isAncestorOf(ex.getName()) ? ""
					: ": " + NestedExceptionUtils.getMostSpecificCause(ex).getMessage();
		}

	}

}
