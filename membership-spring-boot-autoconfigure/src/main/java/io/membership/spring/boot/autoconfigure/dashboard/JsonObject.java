package io.membership.spring.boot.autoconfigure.dashboard;

import java.io.IOException;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;

import org.jspecify.annotations.Nullable;

import org.springframework.boot.json.JsonWriter;
import org.springframework.boot.json.WritableJson;

/**
 * A JSON object in the dashboard's responses. It is written without the application's
 * JSON mapper, whose configuration could change the format.
 */
final class JsonObject implements WritableJson {

	private static final JsonWriter<Object> WRITER = JsonWriter.standard();

	private final Map<String, @Nullable Object> fields = new LinkedHashMap<>();

	/** Adds a field. A value that has no JSON type is written as its text. */
	JsonObject with(String name, @Nullable Object value) {
		this.fields.put(name, value);
		return this;
	}

	@Override
	public void to(Appendable out) throws IOException {
		WRITER.write(this.fields, out);
	}

	/** Returns the JSON in ASCII, and with no character that HTML would interpret. */
	String toAscii() {
		StringBuilder ascii = new StringBuilder();
		for (char c : toJsonString().toCharArray()) {
			if (c > '~' || c == '<' || c == '>' || c == '&') {
				ascii.append("\\u").append(HexFormat.of().toHexDigits(c));
			}
			else {
				ascii.append(c);
			}
		}
		return ascii.toString();
	}

}
