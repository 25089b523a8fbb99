package io.membership.spring.boot.autoconfigure.internal.property;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import io.membership.MembershipCipher;
import io.membership.spring.boot.autoconfigure.MembershipEncryptionProperties;
import io.membership.spring.boot.autoconfigure.MembershipProperties;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.UnboundConfigurationPropertiesException;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.core.convert.ConversionException;
import org.springframework.core.convert.ConverterNotFoundException;
import org.springframework.core.convert.TypeDescriptor;
import org.springframework.util.ClassUtils;

/**
 * A {@link BindHandler} that normalizes and checks the values of this library's
 * properties. It strips stray quotes and whitespace where they cannot be intended, and
 * rejects unparsable values with a suggested fix. A value that is valid but probably a
 * mistake causes only a warning, because a running cluster may depend on it.
 */
public final class PropertySpellingHandler extends AbstractBindHandler {

	/** Keeps the logger name that existing logging configurations use. */
	private static final Logger logger = LoggerFactory
		.getLogger("io.membership.spring.boot.autoconfigure.PropertySpellingHandler");

	private static final String PACKAGE = ClassUtils.getPackageName(MembershipProperties.class);

	private static final ConfigurationPropertyName ROOT = ConfigurationPropertyName.of(PropertyNames.PREFIX);

	private static final ConfigurationPropertyName ENCRYPTION = ROOT.append("encryption");

	/**
	 * The properties in which surrounding whitespace and quotes are never significant.
	 * The code that uses these properties validates them.
	 */
	private static final List<ConfigurationPropertyName> ADDRESSES = List.of(ROOT.append("address"),
			ROOT.append("advertise"), ROOT.append("allowed-members"), ROOT.append("allowed-networks"),
			ROOT.append("seeds"), ROOT.append("dashboard.path"), ROOT.append("discovery.host"),
			ROOT.append("jdbc.data-source"));

	/**
	 * This list is not normalized, because it must be able to match any existing cluster
	 * name, even a mistyped name.
	 */
	private static final ConfigurationPropertyName CLUSTER_NAMES = ROOT.append("accept-cluster-names");

	private static final Pattern SECRET = Pattern.compile("(?i).*(?:password|secret|token|credential|key)[^.]*");

	private static final Pattern NUMBER = Pattern.compile("\\d+");

	/**
	 * Matches the value of an environment variable that Kubernetes injects for a service.
	 */
	private static final Pattern SERVICE = Pattern.compile("(?:tcp|udp|sctp)://.*");

	private final Consumer<String> warnings;

	/** The configured text of each duration property, by property name. */
	private final Map<String, String> durations = new HashMap<>();

	/**
	 * Whether the bound class belongs to this library. An application may have its own
	 * properties under the same prefix.
	 */
	private boolean isOurs;

	public PropertySpellingHandler(BindHandler parent) {
		this(parent, logger::warn);
	}

	public PropertySpellingHandler(BindHandler parent, Consumer<String> warnings) {
		super(parent);
		this.warnings = warnings;
	}

	/**
	 * Returns a handler that logs no warnings. Use it for properties that a bean also
	 * binds, so that each warning appears only once.
	 */
	public static PropertySpellingHandler quiet(BindHandler parent) {
		PropertySpellingHandler handler = new PropertySpellingHandler(parent, (warning) -> {
		});
		handler.isOurs = true;
		return handler;
	}

	@Override
	public <T> @Nullable Bindable<T> onStart(ConfigurationPropertyName name, Bindable<T> target, BindContext context) {
		if (context.getDepth() == 0) {
			this.isOurs |= ClassUtils.getPackageName(target.getType().toClass()).startsWith(PACKAGE);
		}
		return super.onStart(name, target, context);
	}

	private boolean isOurs(ConfigurationPropertyName name) {
		return this.isOurs && (ROOT.equals(name) || ROOT.isAncestorOf(name));
	}

	@Override
	public @Nullable Object onSuccess(ConfigurationPropertyName name, Bindable<?> target, BindContext context,
			Object result) {
		return super.onSuccess(name, target, context, isOurs(name) ? meant(name, context, result) : result);
	}

	private Object meant(ConfigurationPropertyName name, BindContext context, Object result) {
		if (isIn(ADDRESSES, name)) {
			return bare(result);
		}
		if (result instanceof MembershipProperties properties) {
			checkUnits(properties);
		}
		else if (result instanceof MembershipEncryptionProperties encryption) {
			chooseKeys(encryption, context);
			checkKeys(encryption);
		}
		else if (result instanceof Duration) {
			this.durations.put(name.toString(), text(name, context));
		}
		else if (ENCRYPTION.isAncestorOf(name) || name.isNumericIndex(name.getNumberOfElements() - 1)) {
			// Encryption properties and list elements are checked with their enclosing
			// group or list
			return result;
		}
		else if (result instanceof List<?> list && list.stream().allMatch(String.class::isInstance)) {
			return names(name, list, context);
		}
		else if (result instanceof String || result instanceof Path) {
			String text = (result instanceof String string) ? string : text(name, context);
			warn(name, text, Spelling.flaw(text));
		}
		return result;
	}

	/**
	 * Normalizes and checks a list of names. Later validation cannot detect mistakes in
	 * such a list, because any string is a valid name.
	 */
	private List<String> names(ConfigurationPropertyName list, List<?> elements, BindContext context) {
		boolean isOneText = rank(list, context) <= rank(list.append("[0]"), context);
		List<String> names = new ArrayList<>();
		for (Object element : elements) {
			ConfigurationPropertyName property = list.append("[" + names.size() + "]");
			String name = CLUSTER_NAMES.equals(list) ? element.toString()
					: name(property, Spelling.bare(element.toString()), isOneText);
			warn(property, name, Spelling.nameFlaw(name));
			names.add(name);
		}
		while (!names.isEmpty() && names.get(names.size() - 1).isEmpty()) {
			names.remove(names.size() - 1);
		}
		return names;
	}

	/**
	 * Validates one name in a list. List syntax inside the name is rejected only for a
	 * comma-separated value, so that the indexed form can express any name.
	 */
	private static String name(ConfigurationPropertyName property, String name, boolean isOfOneText) {
		if (UnresolvedPlaceholder.isIn(name)) {
			throw new InvalidMembershipPropertyException(property.toString(), name,
					"The placeholder could not be resolved", UnresolvedPlaceholder.REMEDY);
		}
		Spelling.Flaw flaw = isOfOneText ? Spelling.listFlaw(name) : null;
		if (flaw != null) {
			throw new InvalidMembershipPropertyException(property.toString(), name, flaw.reason(),
					flaw.remedy() + " If the name is correct, use the indexed form '" + property + "'.");
		}
		return name;
	}

	/**
	 * Returns the index of the first property source that defines a property. A lower
	 * index has a higher precedence.
	 */
	private static int rank(ConfigurationPropertyName name, BindContext context) {
		int rank = 0;
		for (ConfigurationPropertySource source : context.getSources()) {
			if (source.getConfigurationProperty(name) != null) {
				break;
			}
			rank++;
		}
		return rank;
	}

	/**
	 * Treats {@code key} and {@code keys} as one setting: if both are set, the property
	 * from the source with the higher precedence wins.
	 */
	private static void chooseKeys(MembershipEncryptionProperties encryption, BindContext context) {
		if (encryption.getKey() == null || encryption.getKeys().isEmpty()) {
			return;
		}
		int key = rank(ENCRYPTION.append("key"), context);
		int ring = Math.min(rank(ENCRYPTION.append("keys"), context), rank(ENCRYPTION.append("keys[0]"), context));
		if (ring < key || encryption.getKey().isBlank()) {
			encryption.setKey(null);
		}
		else if (key < ring) {
			encryption.setKeys(new ArrayList<>());
		}
	}

	private static boolean isIn(List<ConfigurationPropertyName> names, ConfigurationPropertyName name) {
		return names.stream().anyMatch((ancestor) -> ancestor.equals(name) || ancestor.isAncestorOf(name));
	}

	private static Object bare(Object value) {
		if (value instanceof Collection<?> values) {
			return values.stream().map(PropertySpellingHandler::bare).filter((element) -> !"".equals(element)).toList();
		}
		return (value instanceof String text) ? Spelling.bare(text) : value;
	}

	private void warn(ConfigurationPropertyName name, String text, Spelling.@Nullable Flaw flaw) {
		if (flaw != null) {
			String value = SECRET.matcher(name.toString()).matches() ? "" : " is '" + Spelling.visible(text) + "'";
			warn(name, value + ". " + flaw.reason() + ". " + flaw.remedy());
		}
	}

	private void checkKeys(MembershipEncryptionProperties encryption) {
		if (encryption.getKey() != null) {
			checkKey(ENCRYPTION.append("key"), encryption.getKey(), encryption.getCipher());
		}
		for (int i = 0; i < encryption.getKeys().size(); i++) {
			checkKey(ENCRYPTION.append("keys[" + i + "]"), encryption.getKeys().get(i), encryption.getCipher());
		}
	}

	private void checkKey(ConfigurationPropertyName name, String key, MembershipCipher cipher) {
		String flaw = Spelling.keyFlaw(key, cipher);
		Spelling.Flaw inList = name.isLastElementIndexed() ? Spelling.listFlaw(key.strip()) : null;
		flaw = (flaw == null && inList != null) ? inList.reason() : flaw;
		if (flaw != null) {
			warn(name,
					": " + flaw + ". If all members have exactly this value, the cluster works, and you can rotate the"
							+ " key as usual. Otherwise, the keys do not match: "
							+ ((cipher == MembershipCipher.AES_256_CBC)
									? "use the same 32 ASCII characters on all members, without quotes or whitespace."
									: "write 'base64:' followed by the 32 bytes, or a passphrase,"
											+ " without quotes or surrounding whitespace."));
		}
	}

	private void checkUnits(MembershipProperties properties) {
		for (String property : OptionsFactory.implausible(properties)) {
			String number = this.durations.getOrDefault(property, "");
			if (NUMBER.matcher(number).matches()) {
				warn(property, " is '" + number + "'. A number without a unit means milliseconds, which is"
						+ " probably too short. Write '" + number + "s' for seconds, or '" + number + "ms'.");
			}
		}
	}

	private void warn(Object property, String message) {
		this.warnings.accept("Property '" + property + "'" + message);
	}

	@Override
	public @Nullable Object onFailure(ConfigurationPropertyName name, Bindable<?> target, BindContext context,
			Exception error) throws Exception {
		ConfigurationProperty property = context.getConfigurationProperty();
		Class<?> type = target.getType().resolve();
		if (isOurs(name) && error instanceof UnboundConfigurationPropertiesException unbound) {
			throw nested(unbound.getUnboundProperties().iterator().next(), error);
		}
		if (error instanceof InvalidMembershipPropertyException) {
			throw error;
		}
		if (isOurs(name) && error instanceof ConverterNotFoundException && type != null
				&& type.getName().startsWith(PACKAGE)) {
			if (context.getDepth() == 0) {
				// Ignore a value on the prefix itself, as Spring Boot does. The check of
				// property names has already logged a warning
				return null;
			}
			throw new InvalidMembershipPropertyException(name.toString(), null, PropertyNames.GROUP,
					PropertyNames.ofMetadata().insteadOfGroup(name.toString()));
		}
		if (!isOurs(name) || error instanceof BindException || property == null || type == null
				|| !property.getName().equals(name)) {
			return super.onFailure(name, target, context, error);
		}
		String text = text(name, context);
		if (ClassUtils.resolvePrimitiveIfNecessary(type) == Boolean.class && Spelling.bare(text).isEmpty()) {
			// Treat an empty value as not set, so that a placeholder can have an empty
			// default
			return null;
		}
		boolean isList = Collection.class.isAssignableFrom(type);
		try {
			Object bare = bare(isList ? List.of(text.split(",", -1)) : text);
			Object value = ApplicationConversionService.getSharedInstance()
				.convert(bare, new TypeDescriptor(target.getType(), null, target.getAnnotations()));
			if (value != null) {
				return value;
			}
		}
		catch (ConversionException ex) {
			// Stripping quotes and whitespace did not help, so the value is rejected
			// below
		}
		throw unreadable(name.toString(), text, isList
				? "a comma-separated list in which each element is " + expected(target.getType().getGeneric().toClass())
				: expected(type), error);
	}

	/**
	 * Reports a list element that YAML parsed as a map, as happens with "host: 3301"
	 * instead of "host:3301".
	 */
	private static InvalidMembershipPropertyException nested(ConfigurationProperty property, Exception error) {
		boolean isSecret = isSecret(property.getName());
		return new InvalidMembershipPropertyException(property.getName().toString(),
				isSecret ? null : String.valueOf(property.getValue()),
				"A key-value pair was found where a single value is expected",
				"Remove the space after the colon, or put the value in quotes.", isSecret ? null : error);
	}

	private static boolean isSecret(ConfigurationPropertyName name) {
		return ENCRYPTION.isAncestorOf(name)
				&& name.getElement(2, ConfigurationPropertyName.Form.UNIFORM).startsWith("key");
	}

	private static InvalidMembershipPropertyException unreadable(String name, String text, String expected,
			Exception error) {
		if (SERVICE.matcher(text).matches()) {
			return new InvalidMembershipPropertyException(name, text,
					"Kubernetes injected this value as an environment variable, because a service has a matching name",
					"Set 'enableServiceLinks: false' in the pod spec, or rename the service.", error);
		}
		return new InvalidMembershipPropertyException(name, text, "It is not " + expected,
				"Set '" + name + "' to " + expected + ", or remove it.", error);
	}

	private static String expected(Class<?> type) {
		if (type.isEnum()) {
			return Arrays.stream(type.getEnumConstants())
				.map((word) -> "'" + ((Enum<?>) word).name().toLowerCase(Locale.ROOT).replace('_', '-') + "'")
				.collect(Collectors.joining(", ", "one of ", ""));
		}
		return switch (type.getSimpleName()) {
			case "Duration" -> "a duration, such as '500ms' or '3s'";
			case "DataSize" -> "a data size, such as '1472B'";
			case "Boolean", "boolean" -> "'true' or 'false'";
			case "Integer", "int" -> "a whole number";
			case "Map" -> "a map with entries such as 'zone: eu-1'";
			default -> "a value of type " + type.getSimpleName();
		};
	}

	/** Returns the configured text of a property, with placeholders resolved. */
	private static String text(ConfigurationPropertyName name, BindContext context) {
		return context.getBinder().bind(name, Bindable.of(String.class)).orElse("");
	}

}
