package io.membership.spring.boot.autoconfigure;

import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

import io.membership.InvalidOptionException;
import io.membership.MembershipOptions;
import io.membership.spring.boot.autoconfigure.internal.InvalidMembershipPropertyException;
import io.membership.spring.boot.autoconfigure.internal.TimeProperty;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.context.properties.PropertyMapper;
import org.springframework.boot.convert.DurationStyle;

/**
 * Makes options of properties and customizers, and says which property is to blame when
 * that fails.
 */
final class OptionsFactory {

	private static final String UNIT = "A duration has a unit, such as 500ms or 3s; without one it is in milliseconds.";

	private final ObjectProvider<MembershipOptionsCustomizer> customizers;

	OptionsFactory(ObjectProvider<MembershipOptionsCustomizer> customizers) {
		this.customizers = customizers;
	}

	MembershipOptions create(MembershipProtocolProperties properties) {
		MembershipOptions.Builder options = properties.getPreset().options().toBuilder();
		for (TimeProperty time : TimeProperty.values()) {
			time.apply(properties, options);
		}
		PropertyMapper map = PropertyMapper.get();
		map.from(properties::getSuspicionEnabled).to(options::suspicionEnabled);
		map.from(properties::getIndirectProbes).to(options::indirectProbes);
		map.from(properties::getMaxPacketSize)
			.as((size) -> (int) Math.min(size.toBytes(), Integer.MAX_VALUE))
			.to(options::maxPacketSize);
		map.from(properties::getSuspicionScaling).to(options::suspicionScaling);
		map.from(properties::getMaxMembers).to(options::maxMembers);
		map.from(properties::getMaxDatagramsPerSource).to(options::maxDatagramsPerSource);
		options.lifelines(properties.getLifelines().isEnabled());
		options.extensions(properties.getExtensions().toExtensions());
		this.customizers.orderedStream().forEach((customizer) -> customizer.customize(options));
		try {
			return options.build();
		}
		catch (InvalidOptionException ex) {
			throw invalidOption(properties, options, ex);
		}
	}

	/**
	 * Where options contradict each other, the one to blame is that which somebody set,
	 * and without which there is no contradiction.
	 */
	private static InvalidMembershipPropertyException invalidOption(MembershipProtocolProperties properties,
			MembershipOptions.Builder options, InvalidOptionException ex) {
		String refused = MembershipProperties.PREFIX + "." + kebabCase(ex.option());
		String value = text(ex.value());
		TimeProperty culprit = culprit(refused, properties, options);
		if (culprit != null && !culprit.property().equals(refused)) {
			return new InvalidMembershipPropertyException(culprit.property(), text(culprit.value(properties)),
					"It does not go with '" + refused + "', which is " + value + ": " + ex.reason(),
					"Change '" + culprit.property() + "' or '" + refused + "'. " + UNIT, ex);
		}
		return new InvalidMembershipPropertyException(refused, value, ex.reason(),
				"Change '" + refused + "', or the bean of type MembershipOptionsCustomizer that sets this option."
						+ ((culprit != null) ? " " + UNIT : ""),
				ex);
	}

	private static @Nullable TimeProperty culprit(String refused, MembershipProtocolProperties properties,
			MembershipOptions.Builder options) {
		List<TimeProperty> set = Arrays.stream(TimeProperty.values())
			.filter((time) -> time.value(properties) != null)
			.sorted(Comparator.comparing((time) -> !time.property().equals(refused)))
			.toList();
		return Stream.concat(set.stream().map(List::of), Stream.of(set))
			.filter((suspects) -> isValidWithout(suspects, properties, options))
			.map((suspects) -> suspects.get(0))
			.findFirst()
			.orElse(null);
	}

	private static boolean isValidWithout(List<TimeProperty> suspects, MembershipProtocolProperties properties,
			MembershipOptions.Builder options) {
		suspects.forEach((time) -> time.reset(properties, options));
		try {
			options.build();
			return true;
		}
		catch (InvalidOptionException ex) {
			return false;
		}
		finally {
			suspects.forEach((time) -> time.apply(properties, options));
		}
	}

	private static String kebabCase(String option) {
		return option.replaceAll("([A-Z])", "-$1").toLowerCase(Locale.ROOT);
	}

	private static String text(@Nullable Object value) {
		return (value instanceof Duration duration) ? DurationStyle.SIMPLE.print(duration) : String.valueOf(value);
	}

}
