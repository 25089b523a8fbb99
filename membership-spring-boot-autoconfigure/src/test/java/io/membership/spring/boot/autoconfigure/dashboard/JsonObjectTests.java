package io.membership.spring.boot.autoconfigure.dashboard;

import java.util.List;

import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link JsonObject}.
 */
class JsonObjectTests {

	@Test
	void writesObjectsArraysAndValues() {
		JsonObject json = new JsonObject().with("text", "a")
			.with("none", null)
			.with("number", 1.5)
			.with("flag", true)
			.with("list", List.of("b", new JsonObject().with("c", 1L)))
			.with("empty", List.of())
			.with("inner", new JsonObject().with("d", null));
		assertThat(json.toAscii()).isEqualTo(
				"{\"text\":\"a\",\"none\":null,\"number\":1.5,\"flag\":true,\"list\":[\"b\",{\"c\":1}],\"empty\":[],\"inner\":{\"d\":null}}");
	}

	@Test
	void escapesSpecialCharacters() {
		String hostile = "</script><img src=x onerror=alert(1)>\"\\\n\r\u2028\u0000\ud800&{[,:ü\ud83d\ude00";
		String written = new JsonObject().with("text", hostile).with("after", "{").toAscii();
		assertThat(written).matches("[\\x20-\\x7e]*").doesNotContain("<", ">", "&", "\n");
		JsonNode read = new JsonMapper().readTree(written);
		assertThat(read.get("text").asString()).isEqualTo(hostile);
		assertThat(read.get("after").asString()).isEqualTo("{");
	}

}
