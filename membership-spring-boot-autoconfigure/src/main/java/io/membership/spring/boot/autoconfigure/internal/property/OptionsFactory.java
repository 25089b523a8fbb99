package io.membership.spring.boot.autoconfigure.internal.property;

import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;

import io.membership.InvalidOptionException;
import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import io.membership.spring.boot.autoconfigure.MembershipExtensionProperties;
import io.membership.spring.boot.autoconfigure.MembershipOptionsCustomizer;
import io.membership.spring.boot.autoconfigure.MembershipProtocolProperties;
import org.jspecify.annotations.Nullable;

import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.Conventions;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.unit.DataSize;

/**
 * Makes options of properties and customizers, and says which property is to blame when
 * that fails. Each option, and each extension, is set by the property of its name.
 */
public final class OptionsFactory {

	private static final String UNIT = "A duration has a unit, such as 500ms or 3s; without one it is in milliseconds.";

	/**
	 * Below the default by more than this, a number was rather meant in seconds than in
	 * milliseconds: the root of what lies between the two.
	 */
	private static final int FAR = 32;

	private static final List<Option> OPTIONS = Stream.of(MembershipOptions.class.getRecordComponents())
		.map(RecordComponent::getName)
		.map(Option::new)
		.toList();

	private final ObjectProvider<MembershipOptionsCustomizer> customizers;

	public OptionsFactory(ObjectProvider<MembershipOptionsCustomizer> customizers) {
		this.customizers = customizers;
	}

	public MembershipOptions create(MembershipProtocolProperties properties) {
		MembershipOptions.Builder options = properties.getPreset().options().toBuilder();
		OPTIONS.forEach((option) -> option.set(options, option.value(properties)));
		this.customizers.orderedStream().forEach((customizer) -> customizer.customize(options));
		try {
			return options.build();
		}
		catch (InvalidOptionException ex) {
			throw invalidOption(properties, options, ex);
		}
	}

	/**
	 * Returns the properties that are so short that their unit is hardly the meant one.
	 */
	static List<String> implausible(MembershipProtocolProperties properties) {
		return OPTIONS.stream()
			.filter((option) -> option.value(properties) instanceof Duration value
					&& option.usual(properties) instanceof Duration usual
					&& value.multipliedBy(FAR).compareTo(usual) < 0)
			.map(Option::property)
			.toList();
	}

	/**
	 * Where options contradict each other, the one to blame is that which somebody set,
	 * and without which there is no contradiction.
	 */
	private static InvalidMembershipPropertyException invalidOption(MembershipProtocolProperties properties,
			MembershipOptions.Builder options, InvalidOptionException ex) {
		String refused = new Option(ex.option()).property();
		String value = text(ex.value());
		Option culprit = culprit(refused, properties, options);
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

	private static @Nullable Option culprit(String refused, MembershipProtocolProperties properties,
			MembershipOptions.Builder options) {
		List<Option> set = OPTIONS.stream()
			.filter((time) -> time.value(properties) instanceof Duration)
			.sorted(Comparator.comparing((time) -> !time.property().equals(refused)))
			.toList();
		return Stream.concat(set.stream().map(List::of), Stream.of(set))
			.filter((suspects) -> isValidWithout(suspects, properties, options))
			.map((suspects) -> suspects.get(0))
			.findFirst()
			.orElse(null);
	}

	private static boolean isValidWithout(List<Option> suspects, MembershipProtocolProperties properties,
			MembershipOptions.Builder options) {
		suspects.forEach((time) -> time.set(options, time.usual(properties)));
		try {
			options.build();
			return true;
		}
		catch (InvalidOptionException ex) {
			return false;
		}
		finally {
			suspects.forEach((time) -> time.set(options, time.value(properties)));
		}
	}

	private static String text(@Nullable Object value) {
		return (value instanceof Duration duration) ? DurationStyle.SIMPLE.print(duration) : String.valueOf(value);
	}

	/**
	 * An option and its property.
	 *
	 * @param name as in {@link MembershipOptions}, its builder and the properties
	 */
	private record Option(String name) {

		String property() {
			return "membership." + DataObjectPropertyName.toDashedForm(this.name);
		}

		/** Returns what the property says, if it is set. */
		@Nullable Object value(MembershipProtocolProperties properties) {
			Object value = new BeanWrapperImpl(properties).getPropertyValue(this.name);
			if (value instanceof MembershipExtensionProperties switches) {
				return Stream.of(MembershipExtension.values()).filter((one) -> isOn(switches, one)).toList();
			}
			if (value instanceof DataSize size) {
				return (int) Math.min(size.toBytes(), Integer.MAX_VALUE);
			}
			return (value instanceof MembershipProtocolProperties.Lifelines group) ? group.isEnabled() : value;
		}

		private static boolean isOn(MembershipExtensionProperties switches, MembershipExtension extension) {
			String dashed = extension.name().toLowerCase(Locale.ROOT).replace('_', '-');
			Object value = new BeanWrapperImpl(switches)
				.getPropertyValue(Conventions.attributeNameToPropertyName(dashed));
			return switches.isEnabled() && Boolean.TRUE.equals(value);
		}

		/** Returns what the option is without the property. */
		@Nullable Object usual(MembershipProtocolProperties properties) {
			return ReflectionUtils.invokeMethod(method(MembershipOptions.class), properties.getPreset().options());
		}

		void set(MembershipOptions.Builder options, @Nullable Object value) {
			if (value != null) {
				ReflectionUtils.invokeMethod(method(MembershipOptions.Builder.class), options, value);
			}
		}

		private Method method(Class<?> type) {
			return Objects.requireNonNull(BeanUtils.findDeclaredMethodWithMinimalParameters(type, this.name));
		}

	}

	/** Lets a native image find options by their names. */
	public static final class Hints implements RuntimeHintsRegistrar {

		@Override
		public void registerHints(RuntimeHints hints, @Nullable ClassLoader classLoader) {
			hints.reflection().registerType(MembershipOptions.class, MemberCategory.INVOKE_PUBLIC_METHODS);
			hints.reflection().registerType(MembershipOptions.Builder.class, MemberCategory.INVOKE_PUBLIC_METHODS);
		}

	}

}
