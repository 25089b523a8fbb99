package io.membership.test.report;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Builds a Markdown report page, together with its SVG plots, TSV tables and goals.
 */
public final class Section {

	private static final int WIDTH = 130;

	private final String page;

	private final StringBuilder text = new StringBuilder();

	private final List<Goal> goals = new ArrayList<>();

	private final Map<String, String> files = new LinkedHashMap<>();

	/** The pending links to files that belong under the current heading. */
	private final List<String> links = new ArrayList<>();

	private boolean hasPlot;

	/**
	 * Creates an empty page.
	 * @param page the name of the page, and of the directories for its tables and plots
	 */
	public Section(String page) {
		this.page = page;
	}

	public Section heading(int level, String heading) {
		writeLinks();
		this.hasPlot = false;
		return paragraph("#".repeat(level) + " " + heading);
	}

	private void writeLinks() {
		if (!this.links.isEmpty()) {
			paragraph("More: " + String.join(", ", this.links) + ".");
			this.links.clear();
		}
	}

	public Section paragraph(String paragraph) {
		this.text.append(paragraph.strip().lines().map(Section::wrapped).collect(Collectors.joining("\n")))
			.append("\n\n");
		return this;
	}

	/** Wraps a long line of prose. Tables, images and code are not changed. */
	private static String wrapped(String line) {
		return (line.length() <= WIDTH || line.matches("[|!`\t].*")) ? line
				: line.replaceAll("(.{1," + WIDTH + "})(?: +|$)", "$1\n").stripTrailing();
	}

	public Section table(List<String> header, List<List<String>> rows) {
		line(header);
		line(header.stream().map((column) -> "---").toList());
		rows.forEach(this::line);
		this.text.append('\n');
		return this;
	}

	private void line(List<String> cells) {
		this.text.append(cells.stream().collect(Collectors.joining(" | ", "| ", " |\n")));
	}

	/** Adds a table as a TSV file and links to it. */
	public Section file(String name, List<String> header, List<List<String>> rows) {
		String path = this.page + "/" + name + ".tsv";
		this.files.put(path,
				Stream.concat(Stream.of(header), rows.stream())
					.map((row) -> String.join("\t", row).replaceAll("[`*]", "") + "\n")
					.collect(Collectors.joining()));
		this.links.add("[" + name + ".tsv](" + path + ")");
		return this;
	}

	/**
	 * Shows the selected rows of a table on the page, and adds the whole table as a TSV
	 * file.
	 */
	Section excerpt(String name, Predicate<List<String>> shown, List<String> header, List<List<String>> rows) {
		return file(name, header, rows).table(header, rows.stream().filter(shown).toList());
	}

	/**
	 * Adds a plot. The first plot under a heading is embedded, and further plots are
	 * linked.
	 */
	public Section plot(String name, LinePlot plot) {
		String path = "images/" + this.page + "/" + name + ".svg";
		this.files.put(path, plot.toSvg());
		if (this.hasPlot) {
			this.links.add("[" + name + ".svg](" + path + ")");
			return this;
		}
		this.hasPlot = true;
		return paragraph("![" + plot.title() + "](" + path + ")");
	}

	/** Adds goals to the summary. */
	public Section goals(Goal... reached) {
		this.goals.addAll(Arrays.asList(reached));
		return this;
	}

	/** Adds a TSV file that lists the given goals. */
	Section file(String name, List<Goal> reached) {
		return file(name, List.of("goal", "measured", ""),
				reached.stream().map((goal) -> List.of(goal.what(), goal.measured(), goal.verdict())).toList());
	}

	public List<Goal> goals() {
		return this.goals;
	}

	/**
	 * Returns the content of all tables and plots, by their path relative to the page.
	 */
	public Map<String, String> files() {
		return this.files;
	}

	/** Writes the page and all its files. */
	public void save(Path directory) throws IOException {
		writeLinks();
		Files.writeString(Files.createDirectories(directory).resolve(this.page + ".md"),
				toString().stripTrailing() + "\n");
		for (Map.Entry<String, String> file : this.files.entrySet()) {
			Path path = directory.resolve(file.getKey());
			Files.createDirectories(path.getParent());
			Files.writeString(path, file.getValue());
		}
	}

	@Override
	public String toString() {
		return this.text.toString();
	}

}
