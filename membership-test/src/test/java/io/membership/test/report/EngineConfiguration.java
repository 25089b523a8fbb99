package io.membership.test.report;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;

import io.membership.MembershipExtension;
import io.membership.MembershipOptions;

/**
 * The protocol configuration that an experiment runs with.
 *
 * @param name the label in the report
 * @param extensions the enabled extensions
 * @param scaled whether the suspect timeout grows with the logarithm of the cluster size,
 * as in the SWIM paper
 */
record EngineConfiguration(String name, Set<MembershipExtension> extensions, boolean scaled) {

	/** No extensions, which is the behavior of Tarantool. */
	static final EngineConfiguration OFF = new EngineConfiguration("off", Set.of(), false);

	/** All extensions. */
	static final EngineConfiguration ALL = new EngineConfiguration("all on", MembershipOptions.ALL_EXTENSIONS, false);

	/** Returns one configuration per extension, with only that extension enabled. */
	static List<EngineConfiguration> singleExtensions() {
		return Arrays.stream(MembershipExtension.values())
			.map((extension) -> new EngineConfiguration(extension.name().toLowerCase(Locale.ROOT).replace('_', '-'),
					Set.of(extension), false))
			.toList();
	}

	/**
	 * Returns the configurations with no extensions, with each single extension, and with
	 * all extensions.
	 */
	static List<EngineConfiguration> allVariants() {
		List<EngineConfiguration> variants = new ArrayList<>();
		variants.add(OFF);
		variants.addAll(singleExtensions());
		variants.add(ALL);
		return variants;
	}

	/** Returns whether this configuration has either no extensions or all extensions. */
	boolean isMain() {
		return this.extensions.equals(OFF.extensions) || this.extensions.equals(ALL.extensions);
	}

	/** Returns a copy with suspicion scaling enabled. */
	EngineConfiguration withScaling() {
		return new EngineConfiguration(this.name + ", log10(N)", this.extensions, true);
	}

	MembershipOptions options() {
		return builder().build();
	}

	/** Returns the options with the given time after which dead members are reaped. */
	MembershipOptions optionsWithForgetAfter(Duration forgetAfter) {
		return builder().forgetAfter(forgetAfter).build();
	}

	private MembershipOptions.Builder builder() {
		return MembershipOptions.REFERENCE.toBuilder().extensions(this.extensions).suspicionScaling(this.scaled);
	}

	@Override
	public String toString() {
		return this.name;
	}

}
