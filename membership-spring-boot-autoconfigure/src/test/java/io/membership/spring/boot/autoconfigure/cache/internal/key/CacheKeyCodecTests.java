package io.membership.spring.boot.autoconfigure.cache.internal.key;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.MonthDay;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Arrays;
import java.util.Collections;
import java.util.Currency;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cache.interceptor.SimpleKey;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatRuntimeException;

/** Tests which keys arrive as equal keys, and which classes a receiver instantiates. */
@ExtendWith(OutputCaptureExtension.class)
class CacheKeyCodecTests {

	private final AtomicInteger rejections = new AtomicInteger();

	private final CacheKeyTypes types = new CacheKeyTypes(this.rejections::incrementAndGet);

	@Test
	void keysOfEarlierReleasesKeepTheirFormat() {
		assertThat(CacheKeyCodec
			.encode(new SimpleKey("tea", 1, 2L, true, new UUID(0, 1), LocalDate.of(2020, 1, 2), SimpleKey.EMPTY)))
			.isEqualTo(List.of("stea", "i1", "l2", "btrue", "u00000000-0000-0000-0000-000000000001", "d2020-01-02",
					List.of()));
	}

	@Test
	void newKeysBeginWithLettersThatEarlierReleasesReject() {
		assertThat(CacheKeyCodec.encode(Arrays.asList(null, DayOfWeek.MONDAY, String.class, (short) 7, Set.of(),
				Map.of(1, 2), Optional.empty(), new OrderId("eu", 7))))
			.isEqualTo(List.of("L", "n", "ejava.time.DayOfWeek#MONDAY", "cjava.lang.String", "xShort:7", List.of("S"),
					List.of("M", "i1", "i2"), List.of("O"), List.of("R" + OrderId.class.getName(), "seu", "l7")));
	}

	@Test
	void decodedKeyEqualsTheOriginal() {
		ZonedDateTime time = ZonedDateTime.of(2020, 10, 25, 2, 30, 0, 5, ZoneId.of("Europe/Berlin"));
		List<Object> keys = List.of("", "L", "\uD83D\uDE00", "x".repeat(60_000), (byte) 1, 'c', 1.5f, Double.NaN,
				BigInteger.TEN, new BigDecimal("4.20"), time, time.toInstant(), time.toLocalTime(),
				time.toLocalDateTime(), time.toOffsetDateTime(), time.toOffsetDateTime().toOffsetTime(), time.getZone(),
				time.getOffset(), Year.from(time), YearMonth.from(time), MonthDay.from(time), Duration.ofMillis(5),
				Period.ofDays(3), Locale.GERMANY, Locale.ROOT, Currency.getInstance("EUR"), URI.create("/tea?size=2"),
				Date.from(Instant.EPOCH), int.class, Size.LARGE, Optional.of(Size.SMALL), Set.of(1, "a"),
				Map.of("a", List.of(1L)), new SimpleKey(7L, null), new SimpleKey(List.of("a", 7L)),
				new Nested(Arrays.asList(new OrderId("eu", 7), null, Size.LARGE)));
		for (Object key : keys) {
			this.types.onUse(key);
			assertThat(this.types.decode(CacheKeyCodec.encode(key))).isEqualTo(key);
		}
		assertThat(this.rejections).hasValue(0);
	}

	@Test
	void keyWithoutAnExactEncodingIsUnsupported() {
		Object deep = Stream.<Object>iterate(1, List::of).skip(CacheKeyCodec.MAX_DEPTH).findFirst().orElseThrow();
		List<Object> keys = List.of(new Object(), new int[0], new Nested(new Object()), "\uD83D",
				"x".repeat(CacheKeyCodec.MAX_SIZE), Collections.nCopies(10_000, 1), deep, new java.sql.Timestamp(0),
				new Prefixed("id"));
		assertThat(keys).extracting(CacheKeyCodec::encode).containsOnly(CacheKeyCodec.UNSUPPORTED);
	}

	@Test
	void largestAndDeepestKeysAreEncodedAndDecoded() {
		Object deepest = Stream.<Object>iterate(1, List::of).skip(7).findFirst().orElseThrow();
		for (Object key : List.of(deepest, "x".repeat(65_536 - 9), List.of("x".repeat(65_536 - 26)),
				new BigInteger("1".repeat(4096 - "xBigInteger:".length())))) {
			assertThat(key.equals(this.types.decode(CacheKeyCodec.encode(key)))).as("%s", key.getClass()).isTrue();
		}
	}

	@Test
	void keyBeyondTheSizeLimitIsNeitherEncodedNorDecoded() {
		assertThat(List.of("x".repeat(65_536 - 8), List.of("x".repeat(65_536 - 25)))).map(CacheKeyCodec::encode)
			.containsOnly(CacheKeyCodec.UNSUPPORTED);
		for (Object encoded : List.of("s".repeat(65_536 - 7), Collections.nCopies(8192, List.of()))) {
			assertThatRuntimeException().isThrownBy(() -> this.types.decode(encoded));
		}
	}

	@Test
	void sizeCountsTheCharactersAndEightForEachPart() {
		assertThat(CacheKeyCodec.sizeOf(List.of("stea", List.of("i1")))).isEqualTo(6 + 4 * 8);
		assertThat(CacheKeyCodec.sizeOf(null)).isEqualTo(8);
	}

	@Test
	void keyThatOnlyEqualsItsCopyWithoutSharingItsHashCodeIsUnsupported() {
		Set<String> ignoringCase = new TreeSet<>(String.CASE_INSENSITIVE_ORDER) {
			@Override
			public int hashCode() {
				return 0;
			}

			@Override
			public boolean equals(Object other) {
				return super.equals(other);
			}
		};
		ignoringCase.add("tea");
		assertThat(CacheKeyCodec.encode(ignoringCase)).isEqualTo(CacheKeyCodec.UNSUPPORTED);
	}

	@Test
	void classThatThisInstanceHasNotUsedIsNotInstantiated() {
		Object encoded = CacheKeyCodec.encode(new OrderId("eu", 7));
		assertThat(this.types.decode(encoded)).isNull();
		assertThat(this.types.decode("cjava.lang.Runtime")).isNull();
		this.types.onUse(new SimpleKey(1, new OrderId("us", 1)));
		assertThat(this.rejections).as("a running load may have the skipped key").hasValue(1);
		assertThat(this.types.decode(encoded)).isEqualTo(new OrderId("eu", 7));
	}

	@Test
	void malformedKeyIsRejected() {
		this.types.onUse(List.of(new OrderId("eu", 7), String.class, Size.LARGE));
		Object deep = Stream.<Object>iterate("i1", List::of).skip(CacheKeyCodec.MAX_DEPTH).findFirst().orElseThrow();
		for (Object encoded : List.of("", "?", "n", "ix", 7L, "xBigInteger:" + "1".repeat(5000), "ejava.lang.String#A",
				"e" + Size.class.getName() + "#HUGE", List.of("Rjava.lang.String"),
				List.of("R" + OrderId.class.getName(), "seu"), List.of("M", "i1"), List.of("X"),
				List.of("Rorg.example.RenamedId"), deep)) {
			assertThatRuntimeException().as("%s", encoded).isThrownBy(() -> this.types.decode(encoded));
		}
	}

	@Test
	void keyWithoutAnArrayIsNotRead(CapturedOutput output) {
		assertThat(CompositeKey.findParamsField(Arrays::toString)).isNull();
		assertThat(output).containsOnlyOnce("clears the whole cache");
	}

	@Test
	void arrayThatDoesNotHoldTheArgumentsIsNotRead() {
		assertThat(CompositeKey.findParamsField((params) -> new SimpleKey("prefix", Arrays.asList(params)))).isNull();
	}

	private record OrderId(String region, long number) {
	}

	private record Prefixed(String id) {

		Prefixed {
			id = "tenant:" + id;
		}

	}

	private record Nested(Object part) {
	}

	private enum Size {

		SMALL, LARGE {
			@Override
			public String toString() {
				return "XL";
			}
		}

	}

}
