package io.membership.exclusive.simulation.scenario;

import java.util.List;

/**
 * One planned fault. Times are in milliseconds since the start of the simulation. Its
 * text is {@code KIND:WHERE:FROM:DURATION[:SIZE]}, as in {@code pause:b:40000:17000}. The
 * second part is a node from {@code a} to {@code c}, {@code all}, or a {@link Point}.
 *
 * @param node the index of a node, or {@link #ALL}. A fault with a point ignores it.
 * @param size a number whose meaning depends on the kind
 */
public record Fault(FaultKind kind, int node, Point point, long from, long duration, long size) {

	public static final int ALL = -1;

	private static final List<String> NODES = List.of("all", "a", "b", "c");

	public Fault {
		boolean needsPoint = kind == FaultKind.HANG || kind == FaultKind.BROKEN_CONNECTION;
		boolean needsSize = kind.isSlowness() || kind == FaultKind.LOST_ANSWERS;
		if (from < 0 || duration < 0 || (needsPoint && point == Point.ANYWHERE) || (needsSize && size <= 0)) {
			throw new IllegalArgumentException("The fault " + Names.of(kind) + " needs times that are not negative"
					+ (needsPoint ? ", and a point" : "") + (needsSize ? ", and a positive size" : ""));
		}
	}

	static Fault on(int node, FaultKind kind, long from, long duration, long size) {
		return new Fault(kind, node, Point.ANYWHERE, from, duration, size);
	}

	static Fault at(Point point, FaultKind kind, long from, long duration) {
		return new Fault(kind, 0, point, from, duration, 0);
	}

	static Fault parse(String text) {
		String[] parts = text.split(":", -1);
		if (parts.length < 4 || parts.length > 5) {
			throw new IllegalArgumentException("The fault '" + text + "' is not KIND:WHERE:FROM:DURATION[:SIZE]");
		}
		boolean isNode = NODES.contains(parts[1]);
		return new Fault(Names.parse(FaultKind.class, parts[0]), isNode ? NODES.indexOf(parts[1]) - 1 : 0,
				isNode ? Point.ANYWHERE : Names.parse(Point.class, parts[1]), Long.parseLong(parts[2]),
				Long.parseLong(parts[3]), (parts.length > 4) ? Long.parseLong(parts[4]) : 0);
	}

	public static String nameOfNode(int node) {
		return NODES.get(node + 1);
	}

	@Override
	public String toString() {
		return Names.of(this.kind) + ":"
				+ ((this.point == Point.ANYWHERE) ? nameOfNode(this.node) : Names.of(this.point)) + ":" + this.from
				+ ":" + this.duration + ((this.size != 0) ? ":" + this.size : "");
	}

}
