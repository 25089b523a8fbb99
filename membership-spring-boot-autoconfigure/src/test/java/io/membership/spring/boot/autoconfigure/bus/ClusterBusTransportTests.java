package io.membership.spring.boot.autoconfigure.bus;

import io.membership.spring.boot.autoconfigure.FakeEventCluster;
import org.junit.jupiter.api.Test;

import org.springframework.cloud.bus.BusProperties;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

/** Tests for {@link ClusterBusTransport}. */
class ClusterBusTransportTests {

	@Test
	void eachDestinationHasItsOwnEventName() {
		BusProperties billing = new BusProperties();
		billing.setDestination("billing");
		assertThat(eventNameOf(billing)).isEqualTo("membership.bus.billing");
		assertThat(eventNameOf(new BusProperties())).isEqualTo("membership.bus.springCloudBus");
	}

	private static String eventNameOf(BusProperties bus) {
		MembershipBusProperties properties = new MembershipBusProperties();
		properties.setAllowUnprotected(true);
		return new ClusterBusTransport(new FakeEventCluster().join(), properties, bus, mock()).eventName();
	}

}
