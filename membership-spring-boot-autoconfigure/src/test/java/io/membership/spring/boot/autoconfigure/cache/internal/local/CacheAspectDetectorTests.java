package io.membership.spring.boot.autoconfigure.cache.internal.local;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link CacheAspectDetector}. */
@ExtendWith(OutputCaptureExtension.class)
class CacheAspectDetectorTests {

	@Test
	void directCallIsDistinguishedFromSpringsAspect() {
		assertThat(CacheAspectDetector.INSTANCE.mayBeCaller()).isFalse();
	}

	@Test
	void everyCallMayComeFromAnAspectThatIsNotRecognized(CapturedOutput output) {
		CacheAspectDetector detector = new CacheAspectDetector("renamed");
		assertThat(detector.mayBeCaller()).isTrue();
		assertThat(detector.mayBeCaller()).isTrue();
		assertThat(output).containsOnlyOnce("@CachePut cannot always be distinguished");
	}

}
