package io.membership.net;

import java.net.InetAddress;
import java.net.UnknownHostException;

import io.membership.CidrBlock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests how {@link LocalNetworkInterfaces} finds the network of an address. */
class LocalNetworkTests {

	@ParameterizedTest
	@CsvSource({ "10.0.1.5, 24, 10.0.1.0/24", "172.31.255.9, 20, 172.31.240.0/20", "fd00:1::5, 64, fd00:1::/64" })
	void networkHasNoHostBits(String address, int prefixLength, String network) throws UnknownHostException {
		assertThat(LocalNetworkInterfaces.networkOf(InetAddress.getByName(address), prefixLength))
			.contains(CidrBlock.parse(network));
	}

	@ParameterizedTest
	@CsvSource({ "10.0.1.5, 32", "fd00:1::5, 128", "10.0.1.5, 0" })
	void singleAddressAndUnknownPrefixAreNotNetworks(String address, int prefixLength) throws UnknownHostException {
		assertThat(LocalNetworkInterfaces.networkOf(InetAddress.getByName(address), prefixLength)).isEmpty();
	}

}
