package io.membership.spring.boot.autoconfigure.internal.property;

import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.membership.spring.boot.autoconfigure.MembershipProperties;
import io.membership.spring.boot.autoconfigure.internal.property.YamlTypeCoercionFinder.Change;
import io.membership.support.manual.Manual;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.origin.Origin;
import org.springframework.boot.origin.OriginProvider;
import org.springframework.boot.origin.TextResourceOrigin;
import org.springframework.core.io.Resource;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/**
 * Warns if YAML's implicit typing changed the value of one of this library's string
 * properties. For example, YAML reads {@code 1.10} as the number 1.1. If a value contains
 * a placeholder, the property that the placeholder refers to is checked too.
 * <p>
 * This class is a {@link BindHandler}, so it sees only the values that take effect, and
 * no overridden values. It does not restore the original text, because a running cluster
 * may already use the changed text as its name or encryption key.
 */
final class YamlCoercionWarningBindHandler extends AbstractBindHandler {

	private static final Logger logger = LoggerFactory.getLogger(YamlCoercionWarningBindHandler.class);

	private static final boolean YAML_PRESENT = ClassUtils.isPresent("org.yaml.snakeyaml.Yaml",
			YamlCoercionWarningBindHandler.class.getClassLoader());

	private static final Pattern SECRET_NAME = Pattern.compile("(?i)pass|pwd|secret|token|credential|key");

	private static final Pattern FREE_TEXT_MAP = Pattern.compile("\\.(payload|metadata)[.\\[]");

	private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{([^${}:]+)[:}]");

	private final Map<Resource, YamlTypeCoercionFinder> files = new HashMap<>();

	/**
	 * The warnings that have been logged. The set prevents duplicates: the binder reports
	 * the last element of a list twice, once for the element and once for the list.
	 */
	private final Set<String> warnings = new HashSet<>();

	/**
	 * Whether the bound class belongs to this library. An application may have its own
	 * properties under the same prefix, and those are not checked.
	 */
	private boolean isOwnedByLibrary;

	YamlCoercionWarningBindHandler(BindHandler parent) {
		super(parent);
	}

	@Override
	public <T> @Nullable Bindable<T> onStart(ConfigurationPropertyName name, Bindable<T> target, BindContext context) {
		if (context.getDepth() == 0) {
			this.isOwnedByLibrary |= target.getType()
				.toClass()
				.getName()
				.startsWith(MembershipProperties.class.getPackageName());
		}
		return super.onStart(name, target, context);
	}

	@Override
	public @Nullable Object onSuccess(ConfigurationPropertyName name, Bindable<?> target, BindContext context,
			Object result) {
		ConfigurationProperty property = context.getConfigurationProperty();
		if (YAML_PRESENT && this.isOwnedByLibrary && property != null && isText(result)) {
			check(property, false, context, new HashSet<>());
		}
		return super.onSuccess(name, target, context, result);
	}

	private static boolean isText(Object result) {
		return result instanceof String || result instanceof Path
				|| (result instanceof Collection<?> elements && elements.stream().anyMatch(String.class::isInstance));
	}

	private void check(ConfigurationProperty property, boolean isPartOfSecret, BindContext context,
			Set<ConfigurationPropertyName> visited) {
		if (!visited.add(property.getName())) {
			return;
		}
		boolean isSecret = isPartOfSecret || SECRET_NAME.matcher(property.getName().toString()).find();
		warnAboutChanges(property, isSecret);
		Matcher placeholder = PLACEHOLDER.matcher(property.getValue().toString());
		while (placeholder.find()) {
			ConfigurationProperty referenced = find(placeholder.group(1), context);
			if (referenced != null) {
				check(referenced, isSecret, context, visited);
			}
		}
	}

	private static @Nullable ConfigurationProperty find(String name, BindContext context) {
		for (ConfigurationPropertySource source : context.getSources()) {
			ConfigurationProperty property = source
				.getConfigurationProperty(ConfigurationPropertyName.adapt(name, '.'));
			if (property != null) {
				return property;
			}
		}
		return null;
	}

	private void warnAboutChanges(ConfigurationProperty property, boolean isSecret) {
		// Skip a string value, because YAML has not converted it. Two kinds of strings
		// must still be checked. An empty string may have been a YAML null. If the
		// property name has brackets, YAML may have converted the map key in the brackets
		// to a number or a boolean.
		if (property.getValue() instanceof CharSequence text && !text.isEmpty()
				&& !property.getName().toString().contains("[")) {
			return;
		}
		Origin origin = property.getOrigin();
		if (origin instanceof OriginProvider wrapper) {
			origin = wrapper.getOrigin();
		}
		if (origin instanceof TextResourceOrigin text && text.getResource() != null && text.getLocation() != null
				&& !isPropertiesFile(text.getResource())) {
			Resource file = text.getResource();
			List<Change> changes = this.files.computeIfAbsent(file, YamlTypeCoercionFinder::new)
				.changes(property.getName(), text.getLocation());
			for (Change change : changes) {
				String warning = describe(property.getName(), file, change, isSecret);
				if (!unsetsASetting(property, change) && this.warnings.add(warning)) {
					logger.warn(warning);
				}
			}
		}
	}

	/**
	 * Returns whether the file is a {@code .properties} file. The caller skips such
	 * files, because Spring Boot reads all of their values as strings. Parsing one as
	 * YAML could succeed and cause false warnings.
	 */
	private static boolean isPropertiesFile(Resource file) {
		return "properties".equals(StringUtils.getFilenameExtension(file.getFilename()));
	}

	/**
	 * Returns whether the change is a YAML null that deliberately clears a setting. Such
	 * a change needs no warning. A null in a map of arbitrary text, such as the payload,
	 * does not count as deliberate. In such a map, the user may have meant the literal
	 * text "null".
	 */
	private static boolean unsetsASetting(ConfigurationProperty property, Change change) {
		return !change.isKey() && change.read().isEmpty()
				&& !FREE_TEXT_MAP.matcher(property.getName().toString()).find();
	}

	private static String describe(ConfigurationPropertyName name, Resource file, Change change, boolean isSecret) {
		String subject = "YAML changed " + (change.isKey() ? "a key in" : "the value of") + " '" + name + "' ("
				+ file.getDescription() + ", line " + change.line() + ")";
		String remedy = (isSecret && !change.isKey())
				? ", because it is read as a number, a boolean or null. Put the value in quotes."
				: " from " + change.written() + " to '" + change.read() + "'. Put it in quotes: \"" + change.written()
						+ "\".";
		return subject + remedy + " If members must agree on it, note that running members use the changed text. "
				+ Manual.see("configuration.md#quote-text-in-yaml");
	}

}
