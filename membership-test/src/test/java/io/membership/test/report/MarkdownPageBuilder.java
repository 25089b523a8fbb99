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
public final class MarkdownPageBuilder {

	private static final int WIDTH = 130;

	private final String page;

	private final StringBuilder text = new StringBuilder();

	private final List<PerformanceGoal> goals = new ArrayList<>();

	private final Map<String, String> files = new LinkedHashMap<>();

	/** The pending links to files that belong under the current heading. */
	private final List<String> links = new ArrayList<>();

	private boolean hasPlot;

	/**
	 * Creates an empty page.
	 * @param page the name of the page, and of the directories for its tables and plots
	 */
	public MarkdownPageBuilder(String page) {
		this.page = page;
	}

	public MarkdownPageBuilder heading(int level, String heading) {
		writeLinks();
		this.hasPlot = false;
		return paragraph("#".repeat(level) + " " + heading);
	}

	private void writeLinks() {
		if (!this.links.isEmpty()) {
			paragraph("Details: " + String.join(", ", this.links) + ".");
			this.links.clear();
		}
	}

	public MarkdownPageBuilder paragraph(String paragraph) {
		this.text.append(paragraph.strip().lines().map(MarkdownPageBuilder::wrapped).collect(Collectors.joining("\n")))
			.append("\n\n");
		return this;
	}

	/** Wraps a long line of prose. Tables, images and code are not changed. */
	private static String wrapped(String line) {
		return (line.length() <= WIDTH || line.matches("[|!`\t].*")) ? line
				: line.replaceAll("(.{1," + WIDTH + "})(?: +|$)", "$1\n").stripTrailing();
	}

	public MarkdownPageBuilder table(List<String> header, List<List<String>> rows) {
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
	public MarkdownPageBuilder file(String name, List<String> header, List<List<String>> rows) {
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
	MarkdownPageBuilder excerpt(String name, Predicate<List<String>> shown, List<String> header,
			List<List<String>> rows) {
		return file(name, header, rows).table(header, rows.stream().filter(shown).toList());
	}

	/**
	 * Adds a plot. The first plot under a heading is embedded, and further plots are
	 * linked.
	 */
	public MarkdownPageBuilder plot(String name, LinePlot plot) {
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
	public MarkdownPageBuilder goals(PerformanceGoal... newGoals) {
		this.goals.addAll(Arrays.asList(newGoals));
		return this;
	}

	/** Adds a TSV file that lists the given goals. */
	MarkdownPageBuilder file(String name, List<PerformanceGoal> newGoals) {
		return file(name, List.of("goal", "measured", ""),
				newGoals.stream().map((goal) -> List.of(goal.description(), goal.measured(), goal.verdict())).toList());
	}

	public List<PerformanceGoal> goals() {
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
