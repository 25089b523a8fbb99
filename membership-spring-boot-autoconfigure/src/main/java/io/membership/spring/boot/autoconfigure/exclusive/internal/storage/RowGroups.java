package io.membership.spring.boot.autoconfigure.exclusive.internal.storage;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/**
 * Builds the SQL that leaves out the rows that the reader already has.
 * <p>
 * The database hashes each row, and divides the rows into groups by their hashes. A
 * group's checksum is the sum of its hashes. The reader sends the checksums of its
 * previous read. The result has all rows of each other group, and one row of each group
 * with such a checksum, which shows that the group is still there.
 * <p>
 * The checksums are computed from the stored values in the statement that reads them.
 * They need no help from a writer, so they also reveal the writes of an earlier release,
 * an operator's edit, a restore and a failover.
 */
final class RowGroups {

	/** The column that the rows must have for their hash. */
	static final String HASH = "H";

	/** An unchanged group costs one row, and a changed row costs two whole groups. */
	static final int COUNT = 64;

	/** Keeps a checksum within a {@code long}, and below {@link #NO_CHECKSUM}. */
	private static final long MODULUS = 1L << 62;

	private static final long NO_CHECKSUM = Long.MAX_VALUE;

	private static final String GROUP = " OVER (PARTITION BY ABS(MOD(" + HASH + ", " + COUNT + ")))";

	private static final String PARAMETERS = String.join(", ", Collections.nCopies(COUNT, "?"));

	private RowGroups() {
	}

	/**
	 * Returns a query for the given columns, followed by the checksum. Its last
	 * parameters are the {@link #values}.
	 * @param rows a query for the columns and the {@link #HASH}
	 */
	static String select(String columns, String rows) {
		return "SELECT " + columns + ", S FROM (SELECT u.*, MOD(SUM(" + HASH + ")" + GROUP + ", " + MODULUS
				+ ") AS S, ROW_NUMBER()" + GROUP + " AS N FROM (" + rows + ") u) g WHERE N = 1 OR S NOT IN ("
				+ PARAMETERS + ")";
	}

	/** Returns a fixed number of values, so that the statement is prepared only once. */
	static List<Long> values(Set<Long> knownChecksums) {
		List<Long> values = new ArrayList<>(knownChecksums);
		values.addAll(Collections.nCopies(COUNT - values.size(), NO_CHECKSUM));
		return values;
	}

}
