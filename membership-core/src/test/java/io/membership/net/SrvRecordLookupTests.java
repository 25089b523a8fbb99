package io.membership.net;

import java.io.IOException;
import java.net.UnknownHostException;

import io.membership.MemberUri;
import io.membership.testsupport.ServerPorts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests for {@link SrvRecordLookup}, against a DNS server on the loopback interface.
 */
@Timeout(30)
class SrvRecordLookupTests {

	private static final String SERVICE = "_membership._udp.cluster.example.org";

	private SrvDnsServer server;

	private SrvRecordLookup records;

	@BeforeEach
	void start() throws IOException {
		this.server = new SrvDnsServer();
		this.records = new SrvRecordLookup(this.server.url());
	}

	@AfterEach
	void close() {
		this.server.close();
	}

	@Test
	void eachRecordNamesAHostAndAPort() throws UnknownHostException {
		this.server.put(SERVICE, "a.example.org:3301", "b.example.org:7946");
		assertThat(this.records.lookUp(SERVICE)).containsExactlyInAnyOrder(MemberUri.of("a.example.org", 3301),
				MemberUri.of("b.example.org", 7946));
	}

	@Test
	void nothingIsCached() throws UnknownHostException {
		this.server.put(SERVICE, "a.example.org:3301");
		this.records.lookUp(SERVICE);
		this.server.put(SERVICE, "b.example.org:3301");
		assertThat(this.records.lookUp(SERVICE)).containsExactly(MemberUri.of("b.example.org", 3301));
	}

	@Test
	void unavailableServiceHasNoTargets() throws UnknownHostException {
		this.server.put(SERVICE, ":0");
		assertThat(this.records.lookUp(SERVICE)).isEmpty();
	}

	@Test
	void invalidTargetIsSkipped() throws UnknownHostException {
		this.server.put(SERVICE, "no host.example.org:3301", "a.example.org:3301", "b.example.org:0");
		assertThat(this.records.lookUp(SERVICE)).containsExactly(MemberUri.of("a.example.org", 3301));
	}

	@Test
	void anUnknownServiceIsAnUnknownHost() {
		assertThatExceptionOfType(UnknownHostException.class).isThrownBy(() -> this.records.lookUp(SERVICE))
			.withMessageContaining(SERVICE)
			.withMessageContaining("DNS name not found");
	}

	@Test
	void nameWithoutSrvRecordsIsAnUnknownHost() {
		this.server.put(SERVICE);
		assertThatExceptionOfType(UnknownHostException.class).isThrownBy(() -> this.records.lookUp(SERVICE))
			.withMessage(SERVICE + ": the name has no SRV record");
	}

	@Test
	void unreachableServerCausesAnUnknownHostException() {
		SrvRecordLookup unreachable = new SrvRecordLookup("dns://127.0.0.1:" + ServerPorts.free());
		assertThatExceptionOfType(UnknownHostException.class).isThrownBy(() -> unreachable.lookUp(SERVICE))
			.withMessageContaining(SERVICE);
	}

}
