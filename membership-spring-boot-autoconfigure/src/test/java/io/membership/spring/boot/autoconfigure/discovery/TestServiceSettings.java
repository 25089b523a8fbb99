package io.membership.spring.boot.autoconfigure.discovery;

/**
 * Gives tests in other packages access to the validation in
 * {@link ServiceSettingsFactory}.
 */
public final class TestServiceSettings {

	private TestServiceSettings() {
	}

	public static void validate(MembershipDiscoveryProperties properties) {
		new ServiceSettingsFactory(properties).createLookup();
	}

}
