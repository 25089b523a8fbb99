package io.membership.wire;

import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntFunction;

import io.membership.MemberUri;
import io.membership.message.Rumor;
import io.membership.message.Supplement;
import org.jspecify.annotations.Nullable;
import org.msgpack.value.ValueType;

/**
 * Encodes and decodes the optional sixth element of a rumor, a map with small integer
 * keys. Unknown keys and invalid values are ignored.
 */
final class SupplementFormat {

	private static final int ABILITIES = 1;

	private static final int BOOT_ID = 2;

	private static final int ACCUSERS = 3;

	private static final int REFUSED = 4;

	private static final int KEYS = 5;

	private static final int ADDRESS = 6;

	/**
	 * The maximum number of list elements that are kept. The protocol never sends more.
	 */
	private static final int MOST = 8;

	private static final long MAX_UNSIGNED = 0xffff_ffffL;

	private SupplementFormat() {
	}

	static void write(Rumor rumor, Output out) {
		Supplement supplement = rumor.supplement();
		boolean abilities = supplement.abilities() != Supplement.UNKNOWN;
		boolean bootId = rumor.bootId() != Supplement.UNKNOWN;
		boolean accusers = !supplement.accusers().isEmpty();
		boolean refused = !supplement.refused().isEmpty();
		boolean keys = !supplement.keys().isEmpty();
		boolean address = supplement.address() != 0;
		out.mapHeader((abilities ? 1 : 0) + (bootId ? 1 : 0) + (accusers ? 1 : 0) + (refused ? 1 : 0) + (keys ? 1 : 0)
				+ (address ? 1 : 0));
		if (abilities) {
			out.integer(ABILITIES);
			out.integer(supplement.abilities());
		}
		if (bootId) {
			out.integer(BOOT_ID);
			out.integer(rumor.bootId());
		}
		if (accusers) {
			out.integer(ACCUSERS);
			uris(supplement.accusers(), out);
		}
		if (refused) {
			out.integer(REFUSED);
			uris(supplement.refused(), out);
		}
		if (keys) {
			out.integer(KEYS);
			out.arrayHeader(supplement.keys().size());
			supplement.keys().forEach((key) -> out.integer(Integer.toUnsignedLong(key)));
		}
		if (address) {
			out.integer(ADDRESS);
			out.integer(Integer.toUnsignedLong(supplement.address()));
		}
	}

	private static void uris(List<MemberUri> uris, Output out) {
		out.arrayHeader(uris.size());
		uris.forEach(out::uri);
	}

	static Supplement read(Input in, UriCache uris) {
		if (in.nextType() != ValueType.MAP) {
			in.skip();
			return Supplement.NONE;
		}
		int abilities = Supplement.UNKNOWN;
		long bootId = Supplement.UNKNOWN;
		List<MemberUri> accusers = List.of();
		List<MemberUri> refused = List.of();
		List<Integer> keys = List.of();
		long address = Supplement.UNKNOWN;
		int entries = in.mapHeader();
		for (int i = 0; i < entries; i++) {
			switch ((int) integer(in, Short.MAX_VALUE)) {
				case ABILITIES -> abilities = (int) integer(in, Integer.MAX_VALUE);
				case BOOT_ID -> bootId = integer(in, Supplement.MAX_BOOT_ID);
				case ACCUSERS -> accusers = list(in, MemberUri[]::new, uris::read);
				case REFUSED -> refused = list(in, MemberUri[]::new, uris::read);
				case KEYS -> keys = list(in, Integer[]::new, SupplementFormat::key);
				case ADDRESS -> address = integer(in, MAX_UNSIGNED);
				default -> in.skip();
			}
		}
		Supplement supplement = new Supplement(abilities, bootId, accusers, refused, keys);
		return (address != Supplement.UNKNOWN) ? supplement.at((int) address) : supplement;
	}

	/**
	 * Reads an integer from 0 to a maximum. Any other value is read as
	 * {@link Supplement#UNKNOWN}.
	 */
	private static long integer(Input in, long max) {
		if (in.nextType() != ValueType.INTEGER) {
			in.skip();
			return Supplement.UNKNOWN;
		}
		long value = in.integerBits();
		return (value >= 0 && value <= max) ? value : Supplement.UNKNOWN;
	}

	private static @Nullable Integer key(Input in) {
		long key = integer(in, MAX_UNSIGNED);
		return (key != Supplement.UNKNOWN) ? (int) key : null;
	}

	/**
	 * Reads the first valid elements of an array. Uses a fixed-size array, because a
	 * growing list would allocate too much for so few input bytes.
	 */
	private static <T> List<T> list(Input in, IntFunction<T[]> arrays, Function<Input, @Nullable T> reader) {
		if (in.nextType() != ValueType.ARRAY) {
			in.skip();
			return List.of();
		}
		int elements = in.arrayHeader();
		T[] kept = arrays.apply(Math.min(elements, MOST));
		int count = 0;
		for (int i = 0; i < elements; i++) {
			T element = reader.apply(in);
			if (element != null && count < kept.length) {
				kept[count++] = element;
			}
		}
		return (count == 0) ? List.of() : List.of((count == kept.length) ? kept : Arrays.copyOf(kept, count));
	}

}
