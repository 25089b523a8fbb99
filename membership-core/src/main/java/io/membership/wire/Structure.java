package io.membership.wire;

import org.msgpack.core.MessagePackException;

/**
 * The first look at bytes from a stranger: is there one whole MessagePack value? It walks
 * the value without building anything, so that all that follows can trust headers and
 * cannot fail. Bytes after the value are ignored, as the reference does.
 * <p>
 * What the value means does not matter. A mesh may have members that say what this one
 * does not understand, and it passes on what they said.
 */
final class Structure {

	/**
	 * How many levels of arrays and maps a payload may have, itself included. The
	 * reference encodes 128, of which the datagram, its rumors and the rumor are three.
	 */
	static final int MOST_OF_PAYLOAD = 125;

	/**
	 * How many levels a datagram may have, itself included. A payload that was read can
	 * thus be passed on in any message, also where its data are the entries of a range.
	 */
	static final int MOST = MOST_OF_PAYLOAD + 4;

	/** Instead of the levels of what is no value, or has too many. */
	static final int NONE = -1;

	private final Input in;

	private int deepest;

	private Structure(byte[] encoded) {
		this.in = new Input(encoded);
	}

	/**
	 * Walks the value that some bytes begin with.
	 * @param encoded the bytes
	 * @return how many levels of arrays and maps it has, or {@link #NONE}
	 */
	static int levels(byte[] encoded) {
		Structure structure = new Structure(encoded);
		try {
			return structure.value(1) ? structure.deepest : NONE;
		}
		catch (MessagePackException ex) {
			return NONE;
		}
	}

	private boolean value(int level) {
		return switch (this.in.nextType()) {
			case ARRAY -> enter(level) && values(this.in.arrayHeader(), level + 1);
			case MAP -> enter(level) && values(2L * this.in.mapHeader(), level + 1);
			default -> {
				this.in.skip();
				yield true;
			}
		};
	}

	private boolean enter(int level) {
		this.deepest = Math.max(this.deepest, level);
		return level <= MOST;
	}

	private boolean values(long count, int level) {
		for (long i = 0; i < count; i++) {
			if (!value(level)) {
				return false;
			}
		}
		return true;
	}

}
