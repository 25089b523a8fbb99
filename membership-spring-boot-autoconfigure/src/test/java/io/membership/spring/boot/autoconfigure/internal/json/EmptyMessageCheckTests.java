package io.membership.spring.boot.autoconfigure.internal.json;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.annotation.JsonSerialize;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.JsonNodeFactory;

import org.springframework.beans.factory.support.StaticListableBeanFactory;
import org.springframework.util.LinkedMultiValueMap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

/** Tests for {@link EmptyMessageCheck}, through the codec. */
class EmptyMessageCheckTests {

	private static final List<MessageCodec> CODECS = List.of(codec(new JsonMapper()),
			codec(JsonMapper.builder()
				.enable(SerializationFeature.INDENT_OUTPUT, SerializationFeature.WRAP_ROOT_VALUE)
				.enable(DeserializationFeature.UNWRAP_ROOT_VALUE)
				.build()));

	@ParameterizedTest
	@MethodSource
	void valueThatWouldArriveEmptyIsRefused(Object value) {
		CODECS.forEach((codec) -> assertThatIllegalStateException().isThrownBy(() -> codec.write(value, Object.class))
			.withMessageContainingAll("Price", "'cents'", "getters"));
	}

	static Stream<Object> valueThatWouldArriveEmptyIsRefused() {
		return Stream.of(price(new Price()), price(new AnnotatedPrice()), new ImmutablePrice(450),
				List.of(price(new Price())));
	}

	@ParameterizedTest
	@MethodSource
	void valueThatLosesNothingIsAccepted(Object value) {
		CODECS.forEach((codec) -> assertThat(codec.write(value, Object.class)).isNotEmpty());
	}

	static Stream<Object> valueThatLosesNothingIsAccepted() {
		return Stream.of(new Marker(), new Ping(), Thread.State.NEW, Map.of(), List.of(), List.of(new Marker()),
				new LinkedMultiValueMap<>(), JsonNodeFactory.instance.objectNode(), new Price(), Singleton.INSTANCE,
				price(new PriceWithSerializer()), new OnlyLocalFields(), new Note(""));
	}

	@Test
	void subclassWithGettersAndNullAreAccepted() {
		MessageCodec codec = CODECS.getFirst();
		codec.check(Price.class);
		assertThat(codec.write(price(new PriceWithGetter()), Price.class)).asString().contains("450");
		assertThat(codec.write(null, Void.class)).asString().isEqualTo("null");
	}

	private static Price price(Price price) {
		price.cents = 450;
		return price;
	}

	private static MessageCodec codec(JsonMapper mapper) {
		return Objects
			.requireNonNull(JacksonMessageCodec.create(new StaticListableBeanFactory(Map.of("mapper", mapper))));
	}

	static class Price {

		int cents;

	}

	/** Jackson has another serializer for an empty class that has any annotation. */
	@JsonIgnoreProperties(ignoreUnknown = true)
	static class AnnotatedPrice extends Price {

	}

	static class PriceWithGetter extends Price {

		public int getCents() {
			return this.cents;
		}

	}

	@JsonSerialize(using = EmptySerializer.class)
	static class PriceWithSerializer extends Price {

	}

	static class EmptySerializer extends ValueSerializer<Price> {

		@Override
		public void serialize(Price price, JsonGenerator out, SerializationContext context) {
			out.writeStartObject().writeEndObject();
		}

	}

	static class ImmutablePrice {

		final int cents;

		ImmutablePrice(int cents) {
			this.cents = cents;
		}

	}

	static class Marker {

	}

	record Ping() {
	}

	/** Resembles a Kotlin {@code object}. */
	static final class Singleton {

		static final Singleton INSTANCE = new Singleton();

		final Object lock = new Object();

		@JsonCreator
		static Singleton instance() {
			return INSTANCE;
		}

	}

	static class OnlyLocalFields {

		final transient Object lock = new Object();

		@JsonIgnore
		final Object cache = new Object();

	}

	@JsonAutoDetect(fieldVisibility = JsonAutoDetect.Visibility.ANY)
	@JsonInclude(JsonInclude.Include.NON_EMPTY)
	static class Note {

		final @Nullable String text;

		Note(@Nullable String text) {
			this.text = text;
		}

	}

}
