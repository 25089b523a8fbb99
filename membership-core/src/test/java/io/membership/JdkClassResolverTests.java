package io.membership;

import com.tngtech.archunit.ArchConfiguration;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests the configuration of ArchUnit. */
class JdkClassResolverTests {

	/** The discovery replaces the resolver with one that accepts no arguments. */
	@Test
	void resolverHasNoArgumentsSoThatAnIdeCanRunAPackage() {
		assertThat(ArchConfiguration.get().getClassResolverArguments()).isEmpty();
	}

}
