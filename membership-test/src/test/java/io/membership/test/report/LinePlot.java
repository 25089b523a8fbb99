package io.membership.test.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.DoubleStream;

/**
 * Renders a line chart as SVG. The chart has its own background, so it is readable on
 * light and dark pages. Unlike chart libraries, this class does not use the machine's
 * font metrics, so the same data produces the same file everywhere. Points with an
 * infinite value are omitted.
 */
public final class LinePlot {

	private static final int WIDTH = 760;

	private static final int HEIGHT = 380;

	private static final int LEFT = 64;

	private static final int RIGHT = 540;

	private static final int TOP = 44;

	private static final int BOTTOM = 326;

	/** A palette that is safe for color-blind readers (Okabe and Ito). */
	private static final List<String> COLORS = List.of("#0072b2", "#d55e00", "#009e73", "#cc79a7", "#56b4e9", "#e69f00",
			"#000000", "#999999");

	private static final List<String> DASHES = List.of("", "7 4", "2 3", "10 3 2 3", "14 4");

	private final String title;

	private final String xLabel;

	private final String yLabel;

	private final List<Line> lines = new ArrayList<>();

	private boolean logarithmicX;

	private boolean logarithmicY;

	public LinePlot(String title, String xLabel, String yLabel) {
		this.title = title;
		this.xLabel = xLabel;
		this.yLabel = yLabel;
	}

	public LinePlot logarithmicX() {
		this.logarithmicX = true;
		return this;
	}

	public LinePlot logarithmicY() {
		this.logarithmicY = true;
		return this;
	}

	public String title() {
		return this.title;
	}

	public LinePlot line(String name, List<Point> points) {
		List<Point> finite = points.stream().filter((point) -> Double.isFinite(point.y)).toList();
		this.lines.add(new Line(name, finite, finite.size() <= 30));
		return this;
	}

	/**
	 * Adds a horizontal goal line across the x range of the existing lines. Call this
	 * method last.
	 */
	public LinePlot goal(double y) {
		double from = xs().min().orElse(0);
		double to = xs().max().orElse(1);
		this.lines.add(new Line("goal", List.of(new Point(from, y), new Point(to, y)), false));
		return this;
	}

	/** Adds the cumulative distribution of a sample, in percent. */
	public LinePlot distribution(String name, SampleDistribution sample) {
		List<Point> points = new ArrayList<>();
		double[] values = sample.values();
		for (int percent = 0; percent <= 100 && values.length > 0; percent++) {
			points.add(new Point(sample.percentile(percent), percent));
		}
		return line(name, points);
	}

	private DoubleStream xs() {
		return this.lines.stream().flatMap((line) -> line.points.stream()).mapToDouble(Point::x);
	}

	private DoubleStream ys() {
		return this.lines.stream().flatMap((line) -> line.points.stream()).mapToDouble(Point::y);
	}

	private static PlotAxis axis(DoubleStream values, boolean logarithmic) {
		double[] sorted = values.filter((value) -> !logarithmic || value > 0).sorted().toArray();
		if (sorted.length == 0) {
			return logarithmic ? PlotAxis.logarithmic(0.1, 1) : PlotAxis.linear(1);
		}
		double largest = sorted[sorted.length - 1];
		return logarithmic ? PlotAxis.logarithmic(sorted[0], largest) : PlotAxis.linear(largest);
	}

	public String toSvg() {
		PlotAxis x = axis(xs(), this.logarithmicX);
		PlotAxis y = axis(ys(), this.logarithmicY);
		StringBuilder svg = new StringBuilder();
		svg.append(String.format(Locale.ROOT,
				"<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 %d %d\" width=\"%d\" height=\"%d\""
						+ " font-family=\"Helvetica, Arial, 'DejaVu Sans', sans-serif\" font-size=\"12\">%n",
				WIDTH, HEIGHT, WIDTH, HEIGHT));
		svg.append(String.format(Locale.ROOT,
				"<rect width=\"%d\" height=\"%d\" rx=\"6\" fill=\"#ffffff\" stroke=\"#d0d7de\"/>%n", WIDTH, HEIGHT));
		text(svg, LEFT, 26, "font-size=\"15\" font-weight=\"bold\"", this.title);
		text(svg, (LEFT + RIGHT) / 2.0, HEIGHT - 14, "text-anchor=\"middle\"", this.xLabel);
		text(svg, 0, 0, "text-anchor=\"middle\" transform=\"translate(18 " + (TOP + BOTTOM) / 2 + ") rotate(-90)\"",
				this.yLabel);
		for (double tick : x.ticks()) {
			double at = toPixelX(x, tick);
			gridLine(svg, at, TOP, at, BOTTOM);
			text(svg, at, BOTTOM + 17, "text-anchor=\"middle\"", PlotAxis.label(tick));
		}
		for (double tick : y.ticks()) {
			double at = toPixelY(y, tick);
			gridLine(svg, LEFT, at, RIGHT, at);
			text(svg, LEFT - 7, at + 4, "text-anchor=\"end\"", PlotAxis.label(tick));
		}
		for (int i = 0; i < this.lines.size(); i++) {
			draw(svg, this.lines.get(i), i, x, y);
		}
		return svg.append("</svg>\n").toString().replace("\r\n", "\n");
	}

	private static double toPixelX(PlotAxis x, double value) {
		return LEFT + x.position(value) * (RIGHT - LEFT);
	}

	private static double toPixelY(PlotAxis y, double value) {
		return BOTTOM - y.position(value) * (BOTTOM - TOP);
	}

	private static void draw(StringBuilder svg, Line line, int number, PlotAxis x, PlotAxis y) {
		boolean goal = line.name.equals("goal");
		String color = goal ? "#cf222e" : COLORS.get(number % COLORS.size());
		String dash = goal ? "3 3" : DASHES.get(number % DASHES.size());
		String stroke = "fill=\"none\" stroke=\"" + color + "\" stroke-width=\"2\""
				+ (dash.isEmpty() ? "" : " stroke-dasharray=\"" + dash + "\"");
		svg.append("<polyline ").append(stroke).append(" points=\"");
		for (Point point : line.points) {
			svg.append(String.format(Locale.ROOT, "%.1f,%.1f ", toPixelX(x, point.x), toPixelY(y, point.y)));
		}
		svg.append("\"/>\n");
		if (line.marked) {
			for (Point point : line.points) {
				svg.append(String.format(Locale.ROOT, "<circle cx=\"%.1f\" cy=\"%.1f\" r=\"3\" fill=\"%s\"/>%n",
						toPixelX(x, point.x), toPixelY(y, point.y), color));
			}
		}
		double legend = TOP + 10 + number * 19.0;
		svg.append(String.format(Locale.ROOT, "<polyline %s points=\"%d,%.1f %d,%.1f\"/>%n", stroke, RIGHT + 16, legend,
				RIGHT + 40, legend));
		text(svg, RIGHT + 46, legend + 4, "", line.name);
	}

	private static void gridLine(StringBuilder svg, double x1, double y1, double x2, double y2) {
		svg.append(String.format(Locale.ROOT,
				"<line x1=\"%.1f\" y1=\"%.1f\" x2=\"%.1f\" y2=\"%.1f\" stroke=\"#e4e8ec\"/>%n", x1, y1, x2, y2));
	}

	private static void text(StringBuilder svg, double x, double y, String attributes, String text) {
		String escaped = text.replace("&", "&amp;").replace("<", "&lt;");
		svg.append(String.format(Locale.ROOT, "<text x=\"%.1f\" y=\"%.1f\" fill=\"#24292f\" %s>%s</text>%n", x, y,
				attributes, escaped));
	}

	/** A point of a line. */
	public record Point(double x, double y) {

	}

	private record Line(String name, List<Point> points, boolean marked) {

	}

}
