package io.membership.spring.boot.autoconfigure.cache;

import java.util.Arrays;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cache.interceptor.SimpleKey;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests how {@link CacheKeyCodec} reads Spring's composite keys. */
@ExtendWith(OutputCaptureExtension.class)
class CacheKeyCodecTests {

	@Test
	void decodedCompositeKeyEqualsTheOriginal() {
		SimpleKey key = new SimpleKey("book", 1, 2L);
		assertThat(CacheKeyCodec.decode(CacheKeyCodec.encode(key))).isEqualTo(key);
	}

	@Test
	void keyWithoutAnArrayIsNotRead(CapturedOutput output) {
		assertThat(CacheKeyCodec.findParamsField(Arrays::toString)).isNull();
		assertThat(output).containsOnlyOnce("clears the whole cache");
	}

	@Test
	void arrayThatDoesNotHoldTheArgumentsIsNotRead() {
		assertThat(CacheKeyCodec.findParamsField((params) -> new SimpleKey("prefix", Arrays.asList(params)))).isNull();
	}

}
