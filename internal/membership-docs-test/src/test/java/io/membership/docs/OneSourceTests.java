package io.membership.docs;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * What stands twice will differ one day. So a measured figure has one page, defaults are
 * in the list that is made from the metadata, and names are those of the code.
 */
class OneSourceTests {

	/** Limits and settings are round, so a fraction with a unit is taken for measured. */
	private static final Pattern FIGURE = Pattern.compile("(?<![\\w.])(\\d+\\.\\d+\\s(?:[mµn]?s|[kMG]B|%))(?!\\w)");

	/** Fractions that are constants of the protocol. */
	private static final Set<String> CONSTANTS = Set.of("1.2 s");

	/** The figure that every page would like to quote, whatever its value. */
	private static final Pattern DEATH = Pattern.compile(
			"((?:kill|crash|death)[^.|]*(?:known?|notice[ds]?|dead)\\b[^.|]*(?:after|within|in)\\s[\\d.]+\\sm?s\\b)");

	private static final Pattern DEFAULT = Pattern
		.compile("(`membership\\.[a-z.-]+`\\s\\(`?(?:\\d|true|false)|\\| default \\||[Tt]he default is `?\\d)");

	private static final Pattern NAME = Pattern.compile("`(membership(?:\\.[a-z-]+)+)[`=:]");

	private final Map<String, String> pages = Documents.all()
		.stream()
		.collect(Collectors.toMap((file) -> Documents.ROOT.relativize(file).toString().replace('\\', '/'),
				Documents::read));

	@Test
	void aMeasuredFigureStandsOnOnePage() {
		assertThat(repeated(this.pages)).isEmpty();
		assertThat(repeated(Map.of("a", "It took 0.87 s, or 1.3 s.", "b", "After 0.87\ns, or 11.3 s.")))
			.containsOnlyKeys("0.87 s");
	}

	@Test
	void onlyTheBenchmarksSayHowSoonADeathIsKnown() {
		this.pages.remove("docs/benchmarks.md");
		this.pages.forEach((page, text) -> assertThat(find(DEATH, text)).as(page).isEmpty());
		assertThat("A killed process is noticed within 2 s.").containsPattern(DEATH);
	}

	@Test
	void defaultsStandOnlyInTheListOfProperties() {
		assertThat(this.pages.get("docs/configuration.md")).containsPattern(DEFAULT);
		this.pages.forEach((page,
				text) -> assertThat(
						find(DEFAULT, text.replaceAll("(?s)<!-- begin: properties.*<!-- end: properties", "")))
					.as(page)
					.isEmpty());
	}

	@Test
	void namesAreThoseOfTheCode() throws IOException {
		PropertyMetadata metadata = PropertyMetadata.read();
		List<String> names = find(NAME, String.join("\n", this.pages.values()));
		assertThat(names).contains("membership.seeds", "membership.members");
		assertThat(names).filteredOn((name) -> !metadata.knows(name) && !Sources.say('"' + name + '"')).isEmpty();
	}

	@Test
	void theManualStaysShort() {
		assertThat(String.join("\n", this.pages.values()).split("\\s+", -1).length).isLessThanOrEqualTo(30_000);
	}

	private static Map<String, Set<String>> repeated(Map<String, String> pages) {
		Map<String, Set<String>> places = new TreeMap<>();
		pages.forEach((page, text) -> find(FIGURE, text)
			.forEach((figure) -> places.computeIfAbsent(figure, (key) -> new TreeSet<>()).add(page)));
		places.keySet().removeAll(CONSTANTS);
		places.values().removeIf((found) -> found.size() == 1);
		return places;
	}

	private static List<String> find(Pattern pattern, String text) {
		return pattern.matcher(text).results().map((found) -> found.group(1).replace('\n', ' ')).distinct().toList();
	}

}
