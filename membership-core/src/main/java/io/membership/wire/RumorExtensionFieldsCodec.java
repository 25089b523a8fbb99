package io.membership.wire;

import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntFunction;

import io.membership.MemberUri;
import io.membership.packet.Rumor;
import io.membership.packet.RumorExtensionFields;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes the fields that this library adds to Tarantool's rumor format. They
 * form the optional sixth element of a rumor, which is a map with small integer keys.
 * Unknown keys and invalid values are ignored.
 */
final class RumorExtensionFieldsCodec {

	private static final int CAPABILITIES = 1;

	private static final int BOOT_ID = 2;

	private static final int SUSPECTING_MEMBERS = 3;

	private static final int REFUSED = 4;

	private static final int KEYS = 5;

	private static final int ADDRESS = 6;

	/**
	 * The maximum number of list elements that are kept. The protocol never sends more.
	 */
	private static final int MAX_LIST_SIZE = 8;

	private static final long MAX_UNSIGNED = 0xffff_ffffL;

	private RumorExtensionFieldsCodec() {
	}

	static void write(Rumor rumor, MessagePackOutput out) {
		RumorExtensionFields extensionFields = rumor.extensionFields();
		boolean capabilities = extensionFields.capabilities() != RumorExtensionFields.UNKNOWN;
		boolean bootId = rumor.bootId() != RumorExtensionFields.UNKNOWN;
		boolean suspectingMembers = !extensionFields.suspectedBy().isEmpty();
		boolean refused = !extensionFields.refused().isEmpty();
		boolean keys = !extensionFields.keys().isEmpty();
		boolean address = extensionFields.address() != 0;
		out.mapHeader((capabilities ? 1 : 0) + (bootId ? 1 : 0) + (suspectingMembers ? 1 : 0) + (refused ? 1 : 0)
				+ (keys ? 1 : 0) + (address ? 1 : 0));
		if (capabilities) {
			out.integer(CAPABILITIES);
			out.integer(extensionFields.capabilities());
		}
		if (bootId) {
			out.integer(BOOT_ID);
			out.integer(rumor.bootId());
		}
		if (suspectingMembers) {
			out.integer(SUSPECTING_MEMBERS);
			uris(extensionFields.suspectedBy(), out);
		}
		if (refused) {
			out.integer(REFUSED);
			uris(extensionFields.refused(), out);
		}
		if (keys) {
			out.integer(KEYS);
			out.arrayHeader(extensionFields.keys().size());
			extensionFields.keys().forEach((key) -> out.integer(Integer.toUnsignedLong(key)));
		}
		if (address) {
			out.integer(ADDRESS);
			out.integer(Integer.toUnsignedLong(extensionFields.address()));
		}
	}

	private static void uris(List<MemberUri> uris, MessagePackOutput out) {
		out.arrayHeader(uris.size());
		uris.forEach(out::uri);
	}

	static RumorExtensionFields read(MessagePackInput in, UriCache uris) {
		if (in.nextType() != ValueType.MAP) {
			in.skip();
			return RumorExtensionFields.NONE;
		}
		int capabilities = RumorExtensionFields.UNKNOWN;
		long bootId = RumorExtensionFields.UNKNOWN;
		List<MemberUri> suspectingMembers = List.of();
		List<MemberUri> refused = List.of();
		List<Integer> keys = List.of();
		long address = RumorExtensionFields.UNKNOWN;
		int entries = in.mapHeader();
		for (int i = 0; i < entries; i++) {
			switch ((int) integer(in, Short.MAX_VALUE)) {
				case CAPABILITIES -> capabilities = (int) integer(in, Integer.MAX_VALUE);
				case BOOT_ID -> bootId = integer(in, RumorExtensionFields.MAX_BOOT_ID);
				case SUSPECTING_MEMBERS -> suspectingMembers = list(in, MemberUri[]::new, uris::read);
				case REFUSED -> refused = list(in, MemberUri[]::new, uris::read);
				case KEYS -> keys = list(in, Integer[]::new, RumorExtensionFieldsCodec::key);
				case ADDRESS -> address = integer(in, MAX_UNSIGNED);
				default -> in.skip();
			}
		}
		RumorExtensionFields extensionFields = new RumorExtensionFields(capabilities, bootId, suspectingMembers,
				refused, keys);
		return (address != RumorExtensionFields.UNKNOWN) ? extensionFields.withAddress((int) address) : extensionFields;
	}

	/**
	 * Reads an integer from 0 to a maximum. Any other value is read as
	 * {@link RumorExtensionFields#UNKNOWN}.
	 */
	private static long integer(MessagePackInput in, long max) {
		if (in.nextType() != ValueType.INTEGER) {
			in.skip();
			return RumorExtensionFields.UNKNOWN;
		}
		long value = in.integerBits();
		return (value >= 0 && value <= max) ? value : RumorExtensionFields.UNKNOWN;
	}

	private static @Nullable Integer key(MessagePackInput in) {
		long key = integer(in, MAX_UNSIGNED);
		return (key != RumorExtensionFields.UNKNOWN) ? (int) key : null;
	}

	/**
	 * Reads a MessagePack array and returns up to {@link #MAX_LIST_SIZE} of its valid
	 * elements.
	 * <p>
	 * The elements are collected in a Java array that is no larger than needed. An {@code
	 * ArrayList} would allocate much more memory for a short list. An attacker could
	 * exploit that overhead by sending many short lists.
	 */
	private static <T> List<T> list(MessagePackInput in, IntFunction<T[]> arrays,
			Function<MessagePackInput, @Nullable T> reader) {
		if (in.nextType() != ValueType.ARRAY) {
			in.skip();
			return List.of();
		}
		int elements = in.arrayHeader();
		T[] kept = arrays.apply(Math.min(elements, MAX_LIST_SIZE));
		int count = 0;
		for (int i = 0; i < elements; i++) {
			T element = reader.apply(in);
			if (element != null && count < kept.length) {
				kept[count++] = element;
			}
		}
		if (count == 0) {
			return List.of();
		}
		return List.of((count == kept.length) ? kept : Arrays.copyOf(kept, count));
	}

}
