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
 * A {@link BindHandler} that reads the properties of this library as they are meant where
 * that is certain. What cannot be read is refused with a remedy; what can be read, but is
 * hardly meant so, is only warned of, since a mesh may live with it.
 */
public final class PropertySpellingHandler extends AbstractBindHandler {

	/** By the name that users know. */
	private static final Logger logger = LoggerFactory
		.getLogger("io.membership.spring.boot.autoconfigure.PropertySpellingHandler");

	private static final String PACKAGE = ClassUtils.getPackageName(MembershipProperties.class);

	private static final ConfigurationPropertyName ROOT = ConfigurationPropertyName.of(PropertyNames.PREFIX);

	private static final ConfigurationPropertyName ENCRYPTION = ROOT.append("encryption");

	/**
	 * In these neither blanks nor quotes have a meaning, and who reads them checks them.
	 */
	private static final List<ConfigurationPropertyName> ADDRESSES = List.of(ROOT.append("address"),
			ROOT.append("advertise"), ROOT.append("allowed-members"), ROOT.append("allowed-networks"),
			ROOT.append("seeds"), ROOT.append("dashboard.path"), ROOT.append("discovery.host"),
			ROOT.append("jdbc.data-source"));

	/** Has to be able to say any cluster name, also one that was mistyped. */
	private static final ConfigurationPropertyName CLUSTER_NAMES = ROOT.append("accept-cluster-names");

	private static final Pattern SECRET = Pattern.compile("(?i).*(?:password|secret|token|credential|key)[^.]*");

	private static final Pattern NUMBER = Pattern.compile("\\d+");

	/** What Kubernetes says of the services of a namespace. */
	private static final Pattern SERVICE = Pattern.compile("(?:tcp|udp|sctp)://.*");

	private final Consumer<String> warnings;

	/** Durations, as they are written. */
	private final Map<String, String> durations = new HashMap<>();

	/** An application may have properties of its own below the same name. */
	private boolean isOurs;

	public PropertySpellingHandler(BindHandler parent) {
		this(parent, logger::warn);
	}

	public PropertySpellingHandler(BindHandler parent, Consumer<String> warnings) {
		super(parent);
		this.warnings = warnings;
	}

	/** For whoever reads what a bean reads, too: that warns of what is hardly meant. */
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
			// Looked at together with the rest of their group or list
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

	/** Reads a list of names, which nobody else can tell from nonsense. */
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

	/** Who writes an element by itself may mean any name. */
	private static String name(ConfigurationPropertyName property, String name, boolean isOfOneText) {
		if (UnresolvedPlaceholder.isIn(name)) {
			throw new InvalidMembershipPropertyException(property.toString(), name, "Nothing resolves the placeholder",
					UnresolvedPlaceholder.REMEDY);
		}
		Spelling.Flaw flaw = isOfOneText ? Spelling.listFlaw(name) : null;
		if (flaw != null) {
			throw new InvalidMembershipPropertyException(property.toString(), name, flaw.reason(),
					flaw.remedy() + " If this is the name, write the list element by element, as '" + property + "'.");
		}
		return name;
	}

	/** Returns how many sources take precedence over the first that has a property. */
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
	 * One key and a ring are two spellings of one setting, so one overrides the other.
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
			warn(name, ": " + flaw + ". Members that read it otherwise have another key. If all read it so, nothing is"
					+ " wrong, and it can be replaced like any key. Otherwise "
					+ ((cipher == MembershipCipher.AES_256_CBC)
							? "write 32 ordinary characters, the same on all members, and nothing around them."
							: "write 'base64:' and the 32 bytes, or the pass phrase, and nothing around them."));
		}
	}

	private void checkUnits(MembershipProperties properties) {
		for (String property : OptionsFactory.implausible(properties)) {
			String number = this.durations.getOrDefault(property, "");
			if (NUMBER.matcher(number).matches()) {
				warn(property, " is '" + number + "'. Without a unit these are milliseconds, which is hardly"
						+ " meant. Write '" + number + "s' for seconds, or '" + number + "ms'.");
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
				// As Spring Boot has it; PropertyNames has warned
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
			// A placeholder with an empty default says that there is no value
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
			// Then there is more to it than what is around the value
		}
		throw unreadable(name.toString(), text, isList
				? "a list, separated by commas, in which each is " + expected(target.getType().getGeneric().toClass())
				: expected(type), error);
	}

	/**
	 * In YAML a blank makes the difference between a member and a name with its value.
	 */
	private static InvalidMembershipPropertyException nested(ConfigurationProperty property, Exception error) {
		boolean isSecret = isSecret(property.getName());
		return new InvalidMembershipPropertyException(property.getName().toString(),
				isSecret ? null : String.valueOf(property.getValue()),
				"This is a name with a value where one value is expected",
				"Write it without the blank behind the colon, or within quotes.", isSecret ? null : error);
	}

	private static boolean isSecret(ConfigurationPropertyName name) {
		return ENCRYPTION.isAncestorOf(name)
				&& name.getElement(2, ConfigurationPropertyName.Form.UNIFORM).startsWith("key");
	}

	private static InvalidMembershipPropertyException unreadable(String name, String text, String expected,
			Exception error) {
		if (SERVICE.matcher(text).matches()) {
			return new InvalidMembershipPropertyException(name, text,
					"Kubernetes sets an environment variable of this name for a service that is called like it",
					"Set 'enableServiceLinks: false' in the specification of the pod, or give the service another name.",
					error);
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
			case "Duration" -> "a number with a unit of time, such as '500ms' or '3s'";
			case "DataSize" -> "a number with a unit of size, such as '1472B'";
			case "Boolean", "boolean" -> "'true' or 'false'";
			case "Integer", "int" -> "a whole number";
			case "Map" -> "entries with names of their own below it, such as 'zone: eu-1'";
			default -> "a value of the type " + type.getSimpleName();
		};
	}

	/** Returns the value as it is written, with what placeholders stand for. */
	private static String text(ConfigurationPropertyName name, BindContext context) {
		return context.getBinder().bind(name, Bindable.of(String.class)).orElse("");
	}

}
