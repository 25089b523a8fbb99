package io.membership.spring.boot.autoconfigure;

import java.util.List;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.library.Architectures.LayeredArchitecture;

import static com.tngtech.archunit.base.DescribedPredicate.alwaysTrue;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

/**
 * Checks the package structure: service discovery and exclusive jobs must each be
 * layered, and the Spring packages must have no dependency cycles.
 */
@AnalyzeClasses(packages = "io.membership.spring", importOptions = ImportOption.DoNotIncludeTests.class)
@ArchTag("slow")
class LayerTests {

	private static final String ROOT = "io.membership.spring.boot.autoconfigure";

	/**
	 * The public configuration types (properties classes, customizers and connection
	 * details), which are an exception in the cycle check. They share a package with the
	 * auto-configurations. The auto-configurations use internal packages, and those read
	 * the configuration types, which forms a package cycle. Neither group can be moved,
	 * because both are public API.
	 */
	private static final DescribedPredicate<JavaClass> SETTINGS = resideInAPackage(ROOT)
		.and(DescribedPredicate.describe("are settings", (type) -> type.getName()
			.matches(".*\\.Membership(\\w*Properties|\\w+Customizer|ConnectionDetails)(\\$.*)?")));

	@ArchTest
	static final ArchRule discoveryIsLayered = layers("discovery",
			List.of("index", "registration", "prometheus", "loadbalancer", "configserver"));

	@ArchTest
	static final ArchRule exclusiveIsLayered = layers("exclusive", List.of("time", "schedule", "storage", "lease",
			"job", "fencing", "coordination", "recovery", "integration"));

	@ArchTest
	static final ArchRule packagesHaveNoCycles = slices().matching("io.membership.spring.boot.(**)")
		.should()
		.beFreeOfCycles()
		.ignoreDependency(alwaysTrue(), SETTINGS);

	/**
	 * Returns the rule that each layer of a feature is used only by the layers above it.
	 */
	private static ArchRule layers(String feature, List<String> lowestFirst) {
		LayeredArchitecture rule = layeredArchitecture().consideringOnlyDependenciesInLayers()
			.layer(feature)
			.definedBy(ROOT + "." + feature);
		for (String layer : lowestFirst) {
			rule = rule.layer(layer).definedBy(ROOT + ".internal." + feature + "." + layer);
		}
		rule = rule.whereLayer(lowestFirst.get(0)).mayNotAccessAnyLayer();
		for (int i = 1; i < lowestFirst.size(); i++) {
			rule = rule.whereLayer(lowestFirst.get(i))
				.mayOnlyAccessLayers(lowestFirst.subList(0, i).toArray(String[]::new));
		}
		return rule;
	}

}
