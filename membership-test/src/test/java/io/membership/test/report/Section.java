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
 * A report in Markdown, with its plots, its goals, and the tables that stand beside it.
 */
public final class Section {

	private static final int WIDTH = 130;

	private final String page;

	private final StringBuilder text = new StringBuilder();

	private final List<Goal> goals = new ArrayList<>();

	private final Map<String, String> files = new LinkedHashMap<>();

	/** Links to what belongs under the current heading and is not shown. */
	private final List<String> links = new ArrayList<>();

	private boolean hasPlot;

	/**
	 * Begins a report.
	 * @param page the name of its page, and of the directories of its tables and plots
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

	/** Breaks a long line of prose; tables, pictures and code stay as they are. */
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

	/** Puts a table into a file beside the page. */
	public Section file(String name, List<String> header, List<List<String>> rows) {
		String path = this.page + "/" + name + ".tsv";
		this.files.put(path,
				Stream.concat(Stream.of(header), rows.stream())
					.map((row) -> String.join("\t", row).replaceAll("[`*]", "") + "\n")
					.collect(Collectors.joining()));
		this.links.add("[" + name + ".tsv](" + path + ")");
		return this;
	}

	/** Shows some rows of a table, and puts all of them into a file. */
	Section excerpt(String name, Predicate<List<String>> shown, List<String> header, List<List<String>> rows) {
		return file(name, header, rows).table(header, rows.stream().filter(shown).toList());
	}

	/** Shows the first plot under a heading, and links to further ones. */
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

	/** Remembers goals for the summary. */
	public Section goals(Goal... reached) {
		this.goals.addAll(Arrays.asList(reached));
		return this;
	}

	/** Puts goals into a file. */
	Section file(String name, List<Goal> reached) {
		return file(name, List.of("goal", "measured", ""),
				reached.stream().map((goal) -> List.of(goal.what(), goal.measured(), goal.verdict())).toList());
	}

	public List<Goal> goals() {
		return this.goals;
	}

	/** Returns the content of tables and plots by their paths, seen from the page. */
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
