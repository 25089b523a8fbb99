package io.membership.spring.boot.autoconfigure.dashboard;

import java.util.Locale;

import org.jspecify.annotations.Nullable;

/**
 * A minimal JSON writer with ASCII output. A JSON library would add a dependency, and the
 * application's configuration of that library could change the format that the dashboard
 * expects.
 */
final class JsonWriter {

	private final StringBuilder text = new StringBuilder();

	JsonWriter object(Runnable fields) {
		return enclose('{', fields, '}');
	}

	JsonWriter array(String name, Runnable elements) {
		return name(name).enclose('[', elements, ']');
	}

	JsonWriter field(String name, @Nullable String value) {
		name(name);
		return value(value);
	}

	JsonWriter field(String name, @Nullable Number value) {
		name(name);
		this.text.append(value);
		return this;
	}

	JsonWriter field(String name, boolean value) {
		name(name);
		this.text.append(value);
		return this;
	}

	JsonWriter object(String name, Runnable fields) {
		return name(name).enclose('{', fields, '}');
	}

	JsonWriter value(@Nullable String value) {
		appendSeparator();
		if (value == null) {
			this.text.append("null");
			return this;
		}
		this.text.append('"');
		value.chars().forEach(this::append);
		this.text.append('"');
		return this;
	}

	private void append(int c) {
		boolean plain = c >= ' ' && c < 0x7f && c != '"' && c != '\\' && c != '<' && c != '>' && c != '&';
		if (plain) {
			this.text.append((char) c);
		}
		else {
			this.text.append(String.format(Locale.ROOT, "\\u%04x", c));
		}
	}

	private JsonWriter name(String name) {
		value(name);
		this.text.append(':');
		return this;
	}

	private JsonWriter enclose(char begin, Runnable content, char end) {
		appendSeparator();
		this.text.append(begin);
		content.run();
		this.text.append(end);
		return this;
	}

	private void appendSeparator() {
		char last = this.text.isEmpty() ? '{' : this.text.charAt(this.text.length() - 1);
		if (last != '{' && last != '[' && last != ':') {
			this.text.append(',');
		}
	}

	@Override
	public String toString() {
		return this.text.toString();
	}

}
