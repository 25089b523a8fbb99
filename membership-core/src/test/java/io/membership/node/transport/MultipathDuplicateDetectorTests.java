package io.membership.node.transport;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.List;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link MultipathDuplicateDetector}.
 */
class MultipathDuplicateDetectorTests {

	private long nanos;

	private List<InetAddress> ownName = List.of();

	private final MultipathDuplicateDetector duplicates = new MultipathDuplicateDetector(InetAddress::isLoopbackAddress,
			() -> this.ownName, () -> this.nanos);

	@ParameterizedTest
	@CsvSource({ "127.0.0.1, 127.0.1.1, 3301, true", "10.0.0.1, fd00::1, 3301, true",
			"127.0.0.1, 127.0.0.1, 3301, false", "127.0.0.1, 127.0.1.1, 3302, false", "10.0.0.1, 10.0.0.2, 3301, false",
			"10.0.0.1, 127.0.0.1, 3301, false", "127.0.0.1, 10.0.0.1, 3301, false" })
	void copyIsADuplicateOnlyFromAnotherAddressOfTheSameSocket(String first, String second, int port,
			boolean expected) {
		accept(first);
		assertThat(isDuplicate(1, second, port)).isEqualTo(expected);
	}

	@Test
	void oneDuplicateIsAllowedOnEachOfThreeFurtherPaths() {
		accept("127.0.0.1");
		assertThat(isDuplicate(1, "127.0.0.2", 3301)).isTrue();
		assertThat(isDuplicate(1, "127.0.0.2", 3301)).isFalse();
		assertThat(isDuplicate(1, "127.0.0.3", 3301)).isTrue();
		assertThat(isDuplicate(1, "127.0.0.4", 3301)).isTrue();
		assertThat(isDuplicate(1, "127.0.0.5", 3301)).isFalse();
	}

	@ParameterizedTest
	@CsvSource({ "127.0.1.1, 127.0.0.1, true", "127.0.0.1, 127.0.0.1, false", "10.0.0.1, 127.0.0.1, false",
			"127.0.1.1, 10.0.0.1, false" })
	void oneCopyFromTheSameSourceIsADuplicateOnlyForALoopbackHostName(String named, String source, boolean expected) {
		this.ownName = List.of(new InetSocketAddress(named, 0).getAddress());
		accept(source);
		assertThat(isDuplicate(1, source, 3301)).isEqualTo(expected);
		assertThat(isDuplicate(1, source, 3301)).isFalse();
	}

	@Test
	void lateCopyIsAReplay() {
		accept("127.0.0.1");
		this.nanos += MultipathDuplicateDetector.WINDOW.toNanos() + 1;
		assertThat(isDuplicate(1, "127.0.0.2", 3301)).isFalse();
	}

	@Test
	void copyOfAnotherPacketIsAReplay() {
		accept("127.0.0.1");
		assertThat(isDuplicate(2, "127.0.0.2", 3301)).isFalse();
	}

	private void accept(String host) {
		this.duplicates.accepted(packet(1), 50, new InetSocketAddress(host, 3301));
	}

	private boolean isDuplicate(int content, String host, int port) {
		return this.duplicates.isDuplicate(packet(content), 50, new InetSocketAddress(host, port));
	}

	private static byte[] packet(int content) {
		byte[] packet = new byte[50];
		Arrays.fill(packet, (byte) content);
		return packet;
	}

}
