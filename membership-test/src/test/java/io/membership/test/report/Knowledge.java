package io.membership.test.report;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;

import io.membership.test.report.LinePlot.Point;

/**
 * Measures how long an update takes to reach all members, and how much traffic it causes.
 * <p>
 * The cluster starts converged. A new member has three random seeds, and has joined when
 * it knows all members and all members know it. A stopped member is removed from all
 * member lists before the next change. An update that has not reached all members after
 * 60 s counts as <em>never</em>.
 * <p>
 * Times are medians in seconds, with the 99th percentile in parentheses (the maximum, if
 * there are fewer than 100 samples). <em>Changes</em> is the number of measured payload
 * changes. Bytes and packets are per member and second, including IP and UDP headers.
 */
final class Knowledge implements Experiment {

	private static final List<Double> LOSSES = List.of(0.0, 0.1, 0.3);

	private static final List<Integer> URI_LENGTHS = List.of(14, 43);

	private static final int LARGE = 1000;

	/** The cluster size at which each extension is also measured alone. */
	private static final int MEDIUM = 100;

	private static final double MOST_IDLE_BYTES = 200;

	@Override
	public String id() {
		return "knowledge";
	}

	@Override
	public String title() {
		return "Dissemination time and traffic";
	}

	private static List<Integer> sizes(Scale scale) {
		return scale.pick(List.of(10, MEDIUM), List.of(10, MEDIUM, LARGE));
	}

	private static List<EngineSetting> settings() {
		return List.of(EngineSetting.OFF, EngineSetting.ALL);
	}

	@Override
	public List<Job> jobs(Scale scale) {
		List<Job> jobs = new ArrayList<>();
		for (EngineSetting setting : EngineSetting.each()) {
			for (int size : sizes(scale)) {
				if (setting.isMain() || size == MEDIUM) {
					(setting.isMain() ? LOSSES : List.of(0.0))
						.forEach((loss) -> addNews(jobs, setting, size, loss, scale));
					(setting.isMain() ? URI_LENGTHS : URI_LENGTHS.subList(0, 1))
						.forEach((length) -> jobs.add(new Job(idle(setting, size, length), 1,
								(seed, recorder) -> News.measureIdle(setting, size, length, seed, recorder))));
				}
			}
		}
		return jobs;
	}

	private static void addNews(List<Job> jobs, EngineSetting setting, int size, double loss, Scale scale) {
		int rounds = scale.pick(2, (size < LARGE) ? Math.min(10, size / 3) : largeRounds(setting, loss));
		int meshes = scale.pick(1, (size < LARGE) ? 5 : 1);
		Measuring.seeds(meshes)
			.forEach((seed) -> jobs.add(new Job(group(setting, size, loss), seed, (number, recorder) -> {
				News news = new News(setting, size, 3 * rounds, loss, number, recorder);
				for (int i = 0; i < rounds; i++) {
					news.measureAll();
				}
			})));
		if (size == LARGE && loss == 0) {
			addMore(jobs, setting, size);
		}
	}

	/**
	 * Returns the number of rounds for the large cluster. Configurations that converge
	 * slowly are expensive to simulate and get only one.
	 */
	private static int largeRounds(EngineSetting setting, double loss) {
		return (setting.equals(EngineSetting.OFF) && loss > 0) ? 1 : 3;
	}

	/**
	 * Adds runs, because a 99th percentile needs 100 samples. The slow configuration
	 * without extensions gets fewer.
	 */
	private static void addMore(List<Job> jobs, EngineSetting setting, int size) {
		for (long seed : setting.equals(EngineSetting.OFF) ? List.of(3L) : List.of(3L, 4L, 5L, 6L)) {
			jobs.add(new Job(group(setting, size, 0), seed, (number, recorder) -> {
				News news = new News(setting, size, 0, 0, number, recorder);
				for (int i = 0; i < (setting.equals(EngineSetting.OFF) ? 5 : 25); i++) {
					news.measurePayloadAndLeave();
				}
			}));
		}
	}

	private static String group(EngineSetting setting, int size, double loss) {
		return setting.name() + "/" + size + "/" + loss;
	}

	private static String idle(EngineSetting setting, int size, int uriLength) {
		return setting.name() + "/" + size + "/idle, URIs of " + uriLength;
	}

	@Override
	public void write(Results results, Scale scale, Section section) {
		section.paragraph(
				"The host of a crashed process answers with ICMP port unreachable; a crashed host is silent. The table assumes no packet loss.");
		section.goals(goals(results, scale));
		List<String> header = new ArrayList<>(List.of("median, seconds"));
		sizes(scale).forEach((size) -> header.addAll(List.of("N = " + Numbers.count(size) + ": off", "all on")));
		List<List<String>> rows = new ArrayList<>();
		for (String news : News.ALL) {
			rows.add(row(news, scale,
					(setting, size) -> Numbers.seconds(results.sample(group(setting, size, 0), news).median())));
		}
		rows.add(row("bytes per second at rest", scale, (setting, size) -> Numbers
			.count(results.sample(idle(setting, size, URI_LENGTHS.get(0)), News.BYTES).mean())));
		section.table(header, rows);
		for (String news : News.ALL) {
			section.plot("knowledge-" + news.replaceAll("[ ,]+", "-"), plot(news, results, scale));
		}
		section.plot("knowledge-idle", idlePlot(results, scale));
	}

	private static List<String> row(String what, Scale scale, BiFunction<EngineSetting, Integer, String> cell) {
		List<String> row = new ArrayList<>(List.of(what));
		sizes(scale).forEach((size) -> settings().forEach((setting) -> row.add(cell.apply(setting, size))));
		return row;
	}

	@Override
	public void writeDetails(Results results, Scale scale, Section section) {
		List<String> header = new ArrayList<>(List.of("", "N", "loss"));
		header.addAll(News.ALL);
		header.addAll(List.of("changes", News.BYTES, News.DATAGRAMS));
		List<List<String>> rows = new ArrayList<>();
		for (EngineSetting setting : settings()) {
			for (int size : sizes(scale)) {
				LOSSES.forEach((loss) -> rows.add(details(setting, size, loss, results)));
			}
		}
		section.file(id() + "-details", header, rows);
		section.file("knowledge-bytes-at-rest", List.of("N", "characters of a URI", "off", "all on"),
				idleRows(results, scale));
	}

	private static List<String> details(EngineSetting setting, int size, double loss, Results results) {
		String group = group(setting, size, loss);
		List<String> row = new ArrayList<>(List.of(setting.name(), Numbers.count(size), Numbers.percent(loss)));
		for (String news : News.ALL) {
			Distribution times = results.sample(group, news);
			row.add(Numbers.seconds(times.median()) + " (" + Numbers.seconds(times.p99()) + ")");
		}
		row.add(Numbers.count(results.sample(group, News.PAYLOAD).size()));
		row.add(Numbers.count(results.sample(group, News.BYTES).mean()));
		row.add(Numbers.count(results.sample(group, News.DATAGRAMS).mean()));
		return row;
	}

	private static List<List<String>> idleRows(Results results, Scale scale) {
		List<List<String>> rows = new ArrayList<>();
		for (int size : sizes(scale)) {
			for (int length : URI_LENGTHS) {
				List<String> row = new ArrayList<>(List.of(Numbers.count(size), String.valueOf(length)));
				settings().forEach((setting) -> row
					.add(Numbers.count(results.sample(idle(setting, size, length), News.BYTES).mean())));
				rows.add(row);
			}
		}
		return rows;
	}

	private static Goal[] goals(Results results, Scale scale) {
		int largest = sizes(scale).get(sizes(scale).size() - 1);
		String all = group(EngineSetting.ALL, largest, 0);
		String at = ", N = " + Numbers.count(largest) + ", no loss, all on";
		double idle = 0;
		for (int size : sizes(scale)) {
			for (int length : URI_LENGTHS) {
				idle = Math.max(idle, results.sample(idle(EngineSetting.ALL, size, length), News.BYTES).max());
			}
		}
		return new Goal[] {
				Goal.atMost("Payload change known to all within 1.5 s (p99)" + at, 1.5,
						results.sample(all, News.PAYLOAD).p99(), "s"),
				Goal.atMost("Leave known to all within 1.5 s (p99)" + at, 1.5, results.sample(all, News.LEAVE).p99(),
						"s"),
				Goal.atMost("Crash with refusal known to all within 3 s (median)" + at, 3,
						results.sample(all, News.PROCESS).median(), "s"),
				Goal.atMost("Silent crash known to all within 6 s (median)" + at, 6,
						results.sample(all, News.HOST).median(), "s"),
				Goal.atMost("Idle at most 200 bytes per member and second at every N and URI length, all on",
						MOST_IDLE_BYTES, idle, "bytes") };
	}

	private static LinePlot plot(String news, Results results, Scale scale) {
		LinePlot plot = new LinePlot("Known to all: " + news, "% loss", "seconds, median");
		for (EngineSetting setting : settings()) {
			for (int size : sizes(scale)) {
				plot.line(setting.name() + ", N = " + size, LOSSES.stream()
					.map((loss) -> new Point(100 * loss, results.sample(group(setting, size, loss), news).median()))
					.toList());
			}
		}
		return plot;
	}

	@Override
	public Map<String, String> effects(EngineSetting setting, Results results, Scale scale) {
		Map<String, String> effects = new LinkedHashMap<>();
		for (String news : News.ALL) {
			effects.put(news, Numbers.seconds(results.sample(group(setting, MEDIUM, 0), news).median()));
		}
		effects.put("bytes at rest",
				Numbers.count(results.sample(idle(setting, MEDIUM, URI_LENGTHS.get(0)), News.BYTES).mean()));
		return effects;
	}

	private static LinePlot idlePlot(Results results, Scale scale) {
		LinePlot plot = new LinePlot("Idle, converged", "N", "bytes per member and second").logarithmicX();
		for (EngineSetting setting : settings()) {
			for (int length : URI_LENGTHS) {
				plot.line(setting.name() + ", URIs of " + length, sizes(scale).stream()
					.map((size) -> new Point(size, results.sample(idle(setting, size, length), News.BYTES).mean()))
					.toList());
			}
		}
		return plot.goal(MOST_IDLE_BYTES);
	}

}
