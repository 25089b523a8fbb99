package io.membership.spring.boot.autoconfigure.internal.property;

import java.io.IOException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.UrlResource;
import org.springframework.util.ObjectUtils;

/**
 * Finds properties that have no effect because their names are not those of this library:
 * near misses, unknown names in its groups, and groups that have a value. Anything else
 * may be the application's own, or Kubernetes says it of a service.
 */
public final class PropertyNames {

	static final String PREFIX = "membership";

	static final String GROUP = "It is not a property, but the name of several";

	/** By the name that users know. */
	private static final Logger logger = LoggerFactory
		.getLogger("io.membership.spring.boot.autoconfigure.PropertyNames");

	private static final String METADATA = "META-INF/spring-configuration-metadata.json";

	/** A parser would take many times as long, at each start. */
	private static final Pattern PROPERTY = Pattern.compile("\"name\": \"(" + PREFIX
			+ "\\.[^\"]+)\",\\s+\"type\": \"([^\"]+)\"" + "(,\\s+\"description\": \".* Refreshable\\.\")?");

	private static final Pattern SEPARATORS = Pattern.compile("[^a-z0-9]");

	/** What Kubernetes says of a service. */
	private static final Pattern SERVICE = Pattern.compile(".*_(?:service_host|service_port.*|port|port_\\d+_.*)");

	/** From this length on, two letters may be wrong instead of one. */
	private static final int LONG = PREFIX.length() + 8;

	/** What Spring Boot leaves out when it compares names. */
	private static final Pattern IGNORED = Pattern.compile("[^a-z0-9.\\[]");

	/** A name and a value, which YAML takes for one text unless ": " is between them. */
	private static final Pattern ENTRY = Pattern.compile("\\h*([\\w.-]+)\\h*[:=\uff1a]");

	/** A value that has become a part of a name, and may be secret. */
	private static final Pattern VALUE = Pattern.compile("(?s)(?<=\\H)[\\h:=].*");

	/** What Spring Boot calls a YAML file that is nothing but one text. */
	private static final String DOCUMENT = "document";

	private final List<Known> known;

	private final List<Known> groups;

	/**
	 * Creates a list of names.
	 * @param known all properties
	 */
	PropertyNames(List<Known> known) {
		this.known = known;
		this.groups = known.stream().map(Known::group).distinct().map((name) -> new Known(name, "", false)).toList();
	}

	/** Returns what the metadata beside this class lists, or nothing without it. */
	public static PropertyNames ofMetadata() {
		String self = PropertyNames.class.getName().replace('.', '/') + ".class";
		URL location = PropertyNames.class.getClassLoader().getResource(self);
		if (location == null) {
			return new PropertyNames(List.of());
		}
		try {
			String metadata = new UrlResource(location.toString().replace(self, METADATA))
				.getContentAsString(StandardCharsets.UTF_8);
			return new PropertyNames(PROPERTY.matcher(metadata.substring(metadata.indexOf("\"properties\"")))
				.results()
				.map((property) -> new Known(property.group(1), property.group(2), property.group(3) != null))
				.toList());
		}
		catch (IOException ex) {
			// Whoever packs all classes into one file may leave it out
			return new PropertyNames(List.of());
		}
	}

	/**
	 * Returns the properties that count at the start only, and how to read each as text.
	 */
	public Map<String, Bindable<?>> startOnly() {
		return this.known.stream()
			.filter((property) -> !property.isRefreshable())
			.collect(Collectors.toMap(Known::name, Known::asText, (one, same) -> one, TreeMap::new));
	}

	/**
	 * Warns of each name that has no effect.
	 * @throws InvalidMembershipPropertyException if a property has become a part of a
	 * text
	 */
	public void check(ConfigurableEnvironment environment) {
		check(environment.getPropertySources()).forEach(logger::warn);
	}

	public Set<String> check(Iterable<PropertySource<?>> sources) {
		Set<String> warnings = new TreeSet<>();
		for (PropertySource<?> source : sources) {
			if (source instanceof EnumerablePropertySource<?> enumerable
					&& !ConfigurationPropertySources.isAttachedConfigurationPropertySource(source)) {
				for (String name : enumerable.getPropertyNames()) {
					String remedy = remedy(name, source);
					if (remedy != null) {
						warnings.add("Property '" + Spelling.visible(VALUE.matcher(name).replaceFirst(""))
								+ "' is unknown, and has no effect on the mesh. " + remedy);
					}
				}
			}
		}
		return warnings;
	}

	/** Says what to write instead of a name, or returns {@code null} if it is right. */
	private @Nullable String remedy(String name, PropertySource<?> source) {
		String lowerCase = name.toLowerCase(Locale.ROOT);
		boolean isVariable = source instanceof SystemEnvironmentPropertySource;
		if (name.equals(DOCUMENT)) {
			refuseEntry("", source.getProperty(name));
		}
		if (name.startsWith("\u00a0") && source.containsProperty(PREFIX)) {
			return "Indent it with ordinary blanks instead of no-break spaces.";
		}
		if (!plain(lowerCase).startsWith(PREFIX) || isKnown(lowerCase, isVariable)) {
			return null;
		}
		for (Known group : this.groups) {
			if (group.isNamed(lowerCase, isVariable)) {
				Object value = source.getProperty(name);
				refuseEntry(group.name() + ".", value);
				return (ObjectUtils.isEmpty(value) || (group.isRoot() && !(value instanceof Boolean))) ? null
						: GROUP + ". " + insteadOfGroup(group.name());
			}
		}
		// Within braces the value becomes a part of the name
		refuseEntry("", name);
		String meant = meant(lowerCase, isVariable);
		if (meant != null) {
			return "Write '" + meant + "' if that is meant.";
		}
		return this.groups.stream()
			.filter((group) -> !group.isRoot() && group.isBefore(lowerCase, isVariable))
			.findFirst()
			.map((group) -> "Write " + oneOf(namesIn(group.name())) + ".")
			.orElse(null);
	}

	private boolean isKnown(String lowerCase, boolean isVariable) {
		return this.known.stream().anyMatch((property) -> property.isNamed(lowerCase, isVariable));
	}

	/** Does not show the text: all lines that follow are in it, and may have a key. */
	private void refuseEntry(String prefix, @Nullable Object text) {
		Matcher entry = ENTRY.matcher(String.valueOf(text));
		if (!entry.lookingAt()) {
			return;
		}
		String name = prefix + entry.group(1);
		if (Stream.concat(this.known.stream(), this.groups.stream())
			.anyMatch((property) -> property.isNamed(name.toLowerCase(Locale.ROOT), false))) {
			throw new InvalidMembershipPropertyException(name, null, "YAML reads its name and its value as one text",
					"Write a colon and an ordinary blank behind the name. A no-break space (U+00A0), as text that is"
							+ " copied from a web page has it, is none.");
		}
	}

	/** Says what to set instead of a group: what switches it on, if there is that. */
	String insteadOfGroup(String group) {
		List<String> names = namesIn(group);
		List<String> switches = names.stream()
			.filter((name) -> name.endsWith(".enabled") || name.endsWith(".key"))
			.toList();
		return "Set " + oneOf(switches.isEmpty() ? names : switches) + ".";
	}

	private List<String> namesIn(String group) {
		return this.known.stream().filter((property) -> property.group().equals(group)).map(Known::name).toList();
	}

	private static String oneOf(List<String> names) {
		return names.isEmpty() ? "a property below it"
				: ((names.size() > 1) ? "one of '" : "'") + String.join("', '", names) + "'";
	}

	private static String plain(String lowerCase) {
		return IGNORED.matcher(lowerCase).replaceAll("");
	}

	/** Returns the property that a name is nearly that of, or {@code null}. */
	private @Nullable String meant(String lowerCase, boolean isVariable) {
		String letters = letters(lowerCase);
		return this.known.stream()
			.filter((property) -> property.isBefore(lowerCase, isVariable)
					|| distance(letters, property.letters()) <= ((letters.length() < LONG) ? 1 : 2))
			.min(Comparator.comparingInt((property) -> distance(letters, property.letters())))
			.map(Known::name)
			.orElse(null);
	}

	private static String letters(String lowerCase) {
		return SEPARATORS.matcher(lowerCase).replaceAll("");
	}

	/** How many letters have to be added, removed or exchanged (Levenshtein). */
	private static int distance(String left, String right) {
		int[] row = new int[right.length() + 1];
		for (int j = 0; j <= right.length(); j++) {
			row[j] = j;
		}
		for (int i = 1; i <= left.length(); i++) {
			int diagonal = row[0];
			row[0] = i;
			for (int j = 1; j <= right.length(); j++) {
				int exchanged = diagonal + ((left.charAt(i - 1) == right.charAt(j - 1)) ? 0 : 1);
				diagonal = row[j];
				row[j] = Math.min(exchanged, Math.min(row[j], row[j - 1]) + 1);
			}
		}
		return row[right.length()];
	}

	/**
	 * A property of this library.
	 *
	 * @param name its name
	 * @param type the name of its type
	 * @param isRefreshable whether its description says that it may change at any time
	 * @param letters the name without what is between the letters
	 */
	record Known(String name, String type, boolean isRefreshable, String letters) {

		Known(String name, String type, boolean isRefreshable) {
			this(name, type, isRefreshable, PropertyNames.letters(name));
		}

		/** Whether an index or a key may follow the name. */
		boolean hasElements() {
			return this.type.startsWith("java.util.");
		}

		Bindable<?> asText() {
			if (this.type.startsWith("java.util.Map")) {
				return Bindable.mapOf(String.class, String.class);
			}
			return hasElements() ? Bindable.listOf(String.class) : Bindable.of(String.class);
		}

		String group() {
			return this.name.substring(0, this.name.lastIndexOf('.'));
		}

		boolean isRoot() {
			return this.name.equals(PREFIX);
		}

		/** Tells whether a name, or what is before an index or a key, is this one. */
		boolean isNamed(String lowerCase, boolean isVariable) {
			String plain = plain(lowerCase);
			String own = this.name.replace("-", "");
			return plain.equals(own) || (hasElements() && (plain.startsWith(own + ".") || plain.startsWith(own + "[")))
					|| (isVariable && variables().anyMatch((variable) -> lowerCase.equals(variable)
							|| (hasElements() && lowerCase.startsWith(variable + "_"))));
		}

		/**
		 * Tells whether this is the begin of a name that has no effect for what follows.
		 */
		boolean isBefore(String lowerCase, boolean isVariable) {
			return isVariable
					? !SERVICE.matcher(lowerCase).matches()
							&& variables().anyMatch((variable) -> lowerCase.startsWith(variable + "_"))
					: Stream.of(".", "[").anyMatch((next) -> plain(lowerCase).startsWith(plain(this.name) + next));
		}

		/** In a variable an underscore is a dot, and a dash or nothing. */
		private Stream<String> variables() {
			String dotless = this.name.replace('.', '_');
			return Stream.of(dotless.replace("-", ""), dotless.replace('-', '_'));
		}

	}

}
