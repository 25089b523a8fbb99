package io.membership.spring.boot.autoconfigure.internal.actuator;

import java.time.Duration;
import java.util.Collection;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import io.membership.EncryptionKey;
import io.membership.spring.boot.autoconfigure.internal.property.Spelling;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.actuate.endpoint.SanitizableData;
import org.springframework.boot.actuate.endpoint.SanitizingFunction;
import org.springframework.boot.context.properties.bind.BindResult;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.bind.handler.IgnoreErrorsBindHandler;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Hides the encryption keys from endpoints that show the values of properties: whatever
 * is said about encryption, and every value in which a key is found, whatever its name
 * is. A key mostly comes from somewhere else, such as an environment variable, and a
 * command line is a property, too.
 */
public final class EncryptionKeySanitizingFunction implements SanitizingFunction {

	private static final String PROPERTIES = "membership.encryption.";

	/** How JSON, URLs and shells may write a character that means something to them. */
	private static final String ESCAPED = "\\\\u[0-9a-fA-F]{4}|(?:%[0-9a-fA-F]{2})+|\\\\.";

	private static final String LETTER = "[A-Za-z0-9]";

	/** A shorter key may be a part of any word. */
	private static final int LONG = 12;

	/** An endpoint shows hundreds of values at a time. */
	private static final long PAUSE = Duration.ofSeconds(1).toNanos();

	private final Binder binder;

	private volatile long readAt;

	/** What finds a key, by the key. Old ones stay: others may use them still. */
	private final Map<String, Pattern> keys = new ConcurrentHashMap<>();

	public EncryptionKeySanitizingFunction(ConfigurableEnvironment environment) {
		this.binder = new Binder(ConfigurationPropertySources.from(environment.getPropertySources()),
				new PropertySourcesPlaceholdersResolver(environment));
		readKeys();
	}

	@Override
	public SanitizableData apply(SanitizableData data) {
		return (isAboutEncryption(data.getKey()) || showsKey(data.getValue())) ? data.withSanitizedValue() : data;
	}

	private static boolean isAboutEncryption(String property) {
		return property.toLowerCase(Locale.ROOT).replaceAll("[^a-z]", "").startsWith("membershipencryption");
	}

	/** What is in a container comes one by one. */
	private boolean showsKey(@Nullable Object value) {
		if (value == null || value instanceof Map || value instanceof Collection) {
			return false;
		}
		if (System.nanoTime() - this.readAt > PAUSE) {
			readKeys();
		}
		String text = (value instanceof char[] letters) ? new String(letters) : value.toString();
		return this.keys.values().stream().anyMatch((key) -> key.matcher(text).find());
	}

	private void readKeys() {
		read("key", Bindable.of(String.class)).ifBound(this::add);
		read("keys", Bindable.listOf(String.class)).ifBound((texts) -> texts.forEach(this::add));
		this.readAt = System.nanoTime();
	}

	private <T> BindResult<T> read(String property, Bindable<T> type) {
		return this.binder.bind(PROPERTIES + property, type, new IgnoreErrorsBindHandler());
	}

	private void add(String text) {
		String key = essence(text);
		if (!key.isEmpty()) {
			this.keys.computeIfAbsent(key, EncryptionKeySanitizingFunction::pattern);
		}
	}

	/** Returns what is secret of a key, and so the same however it is written. */
	private static String essence(String text) {
		String key = Spelling.bare(text);
		int prefix = EncryptionKey.BASE64.length();
		return (key.regionMatches(true, 0, EncryptionKey.BASE64, 0, prefix) ? key.substring(prefix).strip() : key)
			.replaceAll("=+$", "");
	}

	private static Pattern pattern(String key) {
		String written = key.codePoints()
			.mapToObj(Character::toString)
			.map((letter) -> letter.matches(LETTER) ? letter : "(?:" + ESCAPED + "|" + Pattern.quote(letter) + ")")
			.collect(Collectors.joining());
		return Pattern
			.compile((key.length() < LONG) ? "(?<!" + LETTER + ")" + written + "(?!" + LETTER + ")" : written);
	}

}
