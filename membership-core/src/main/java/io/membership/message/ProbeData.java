package io.membership.message;

import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

import io.membership.MemberUri;
import org.jspecify.annotations.Nullable;

/**
 * The data of a PING and of its ACK. Whoever answers or forwards a probe returns its data
 * untouched, so everything that this version does not understand stays in {@code extra},
 * known keys with unexpected values included.
 *
 * @param source who probes, or {@code null} if it does not say
 * @param target who is probed, or {@code null} if it does not say
 * @param sentAt when the probe began by the clock of its source, in microseconds since
 * the epoch, or {@link #UNKNOWN}
 * @param answeredAt when the target answered by its own clock, in microseconds since the
 * epoch, or {@link #UNKNOWN}
 * @param extra all other entries, with their types
 */
public record ProbeData(@Nullable MemberUri source, @Nullable MemberUri target, long sentAt, long answeredAt,
		Map<?, ?> extra) {

	/** A time that is not given. */
	public static final long UNKNOWN = -1;

	/** The key of {@link #answeredAt} on the wire. */
	public static final String ANSWERED_AT = "ats";

	/** The key of what a PING tells of its source. */
	public static final String SOURCE_INTRODUCTION = "x";

	/** The key of what an ACK tells of its target. */
	public static final String TARGET_INTRODUCTION = "y";

	/**
	 * The key by which an indirect PING says that the target has probably crashed. The
	 * indirect prober then checks for a closed port immediately.
	 */
	public static final String CRASH_HINT = "k";

	public static ProbeData of(MemberUri source, MemberUri target, long sentAt) {
		return new ProbeData(source, target, sentAt, UNKNOWN, Map.of());
	}

	/**
	 * Returns how far the target's clock is ahead, on the assumption that both ways took
	 * the same time. When the probe began does not count: time stamps are unique, so for
	 * a while after the source's clock was set back they are ahead of it.
	 * @param receivedAt the time of receipt by the source's clock, in microseconds
	 * @param elapsed the time since the probe began, whatever was done to that clock
	 */
	public @Nullable Duration clockDelta(long receivedAt, Duration elapsed) {
		if (this.answeredAt == UNKNOWN) {
			return null;
		}
		double nanos = (this.answeredAt - receivedAt) * 1000.0 + elapsed.toNanos() / 2.0;
		return Duration.ofNanos((long) nanos);
	}

	public ProbeData answered(long now) {
		Map<?, ?> others = this.extra;
		if (others.containsKey(ANSWERED_AT)) {
			others = new LinkedHashMap<>(others);
			others.remove(ANSWERED_AT);
		}
		return new ProbeData(this.source, this.target, this.sentAt, now, others);
	}

	/** Returns the same with one more entry beyond the reference's. */
	public ProbeData with(String key, Object value) {
		Map<Object, @Nullable Object> more = Collections.singletonMap(key, value);
		if (!this.extra.isEmpty()) {
			more = new LinkedHashMap<>(this.extra);
			more.put(key, value);
		}
		return new ProbeData(this.source, this.target, this.sentAt, this.answeredAt, more);
	}

}
