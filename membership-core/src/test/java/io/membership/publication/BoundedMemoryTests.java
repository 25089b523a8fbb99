package io.membership.publication;

import java.util.concurrent.atomic.AtomicInteger;

import io.membership.MemberUri;
import io.membership.message.Payload;
import io.membership.message.Publication;
import io.membership.message.WireFormat;
import io.membership.wire.DatagramCodec;
import io.membership.wire.Sealing;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the memory and time bounds of {@link Archive} and {@link Novelty}.
 */
class BoundedMemoryTests {

	private final WireFormat format = new DatagramCodec(Sealing.none());

	private final AtomicInteger calls = new AtomicInteger();

	private final Novelty novelty = new Novelty(this::now);

	@ParameterizedTest
	@CsvSource({ "1472, 1024", "65507, 200" })
	void bufferIsLimitedInBytesAndNeverEvictsUnsentEvents(int packet, int kept) {
		Payload content = DatagramCodec.publication("event", new byte[packet - 100]);
		Publication own = new Publication(MemberUri.of("self", 1), 1, 1, 0, content);
		Archive archive = new Archive(this::now, (id) -> id == own.id());
		archive.add(own, 0, this.format, packet);
		for (int i = 1; i <= Novelty.MOST + 1; i++) {
			this.novelty.know(publication(i, content));
			archive.add(publication(i, content), 0, this.format, packet);
		}
		assertThat(archive.size()).isEqualTo(kept);
		assertThat(archive.get(own.id())).isEqualTo(own);
		assertThat(this.novelty.isKnown(publication(1, content).id())).isFalse();
		assertThat(this.novelty.isPast(publication(1, content))).isTrue();
	}

	/**
	 * A scan for expired events would read the clock once per event, so the test counts
	 * clock reads.
	 */
	@Test
	void addingAnEventTakesConstantTime() {
		Archive archive = new Archive(this::now, (id) -> false);
		for (int i = 1; i <= 2 * Archive.MOST; i++) {
			Publication next = publication(i, DatagramCodec.publication("event", i));
			assertThat(this.novelty.offered(next.id(), 0)).isTrue();
			this.novelty.know(next);
			archive.add(next, 0, this.format, 1472);
			assertThat(this.calls.getAndSet(0)).isLessThan(10);
		}
	}

	private long now() {
		this.calls.incrementAndGet();
		return 0;
	}

	private static Publication publication(long number, Payload content) {
		return new Publication(MemberUri.of("other", 1), 1, number, 0, content);
	}

}
