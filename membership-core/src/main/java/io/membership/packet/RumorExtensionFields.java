package io.membership.packet;

import java.util.List;

import io.membership.MemberUri;
import org.jspecify.annotations.Nullable;

/**
 * The fields that this library adds to Tarantool's format of a {@link Rumor}. They are
 * encoded as the sixth element of a rumor, which Tarantool ignores and does not forward.
 * All fields describe the rumor's <em>subject</em>, which is the member that the rumor is
 * about. One of the fields is the <em>boot id</em>, a random number that changes whenever
 * the subject restarts.
 * <p>
 * Immutable and thread-safe. This is a class rather than a record, so that it can store
 * the boot id as an {@code int} but expose it as a {@code long}. That reduces each
 * instance from 48 to 40 bytes, and every packet allocates an instance.
 */
public final class RumorExtensionFields {

	/**
	 * The value of the capabilities or the boot id if the rumor does not include them.
	 */
	public static final int UNKNOWN = -1;

	/** The maximum boot id. */
	public static final long MAX_BOOT_ID = 0xffff_ffffL;

	/** The instance without any extension fields. */
	public static final RumorExtensionFields NONE = new RumorExtensionFields(UNKNOWN, UNKNOWN, List.of(), List.of(),
			List.of());

	private final int capabilities;

	/** The unsigned boot id, or 0 if it is unknown. */
	private final int bootId;

	private final List<MemberUri> suspectedBy;

	private final List<MemberUri> refused;

	private final List<Integer> keys;

	/** The subject's IPv4 address as an unsigned number, or 0 if it is unknown. */
	private final int address;

	/**
	 * Creates the extension fields of a rumor.
	 * @param capabilities the subject's capability bits, or {@link #UNKNOWN}
	 * @param bootId the random id of the subject's process, 1 to 2<sup>32</sup>−1; any
	 * other value means {@link #UNKNOWN}
	 * @param suspectedBy the members that suspect the subject after a failed probe
	 * @param refused the suspecting members that received ICMP port unreachable
	 * @param keys the fingerprints of the subject's keys, primary key first; may be empty
	 */
	public RumorExtensionFields(int capabilities, long bootId, List<MemberUri> suspectedBy, List<MemberUri> refused,
			List<Integer> keys) {
		this(capabilities, bootId, suspectedBy, refused, keys, 0);
	}

	private RumorExtensionFields(int capabilities, long bootId, List<MemberUri> suspectedBy, List<MemberUri> refused,
			List<Integer> keys, int address) {
		this.capabilities = capabilities;
		this.bootId = (bootId > 0 && bootId <= MAX_BOOT_ID) ? (int) bootId : 0;
		this.suspectedBy = suspectedBy;
		this.refused = refused;
		this.keys = keys;
		this.address = address;
	}

	/**
	 * Creates the fields that an alive member announces about itself.
	 * @param capabilities the member's capability bits
	 * @param bootId the member's boot id, or {@link #UNKNOWN}
	 * @return the extension fields
	 */
	public static RumorExtensionFields ofSelf(int capabilities, long bootId) {
		return new RumorExtensionFields(capabilities, bootId, List.of(), List.of(), List.of());
	}

	/**
	 * Returns a copy with the subject's key fingerprints.
	 * @param fingerprints the fingerprints, primary key first
	 * @return the copy
	 */
	public RumorExtensionFields withKeys(List<Integer> fingerprints) {
		return fingerprints.equals(this.keys) ? this : new RumorExtensionFields(this.capabilities, bootId(),
				this.suspectedBy, this.refused, fingerprints, this.address);
	}

	/**
	 * Returns a copy with the subject's current address, so that recipients do not have
	 * to wait for a DNS update.
	 * @param ipv4 the IPv4 address as an unsigned number, or 0 for none
	 * @return the copy
	 */
	public RumorExtensionFields withAddress(int ipv4) {
		return (ipv4 == this.address) ? this : new RumorExtensionFields(this.capabilities, bootId(), this.suspectedBy,
				this.refused, this.keys, ipv4);
	}

	/**
	 * Creates the fields of a rumor about a suspect or dead member.
	 * @param suspectedBy the members that suspect the subject after a failed probe
	 * @param refused the suspecting members that received ICMP port unreachable
	 * @return the extension fields
	 */
	public static RumorExtensionFields ofSuspicion(List<MemberUri> suspectedBy, List<MemberUri> refused) {
		return new RumorExtensionFields(UNKNOWN, UNKNOWN, suspectedBy, refused, List.of());
	}

	/**
	 * Returns the subject's capabilities.
	 * @return a bit mask, or {@link #UNKNOWN}
	 */
	public int capabilities() {
		return this.capabilities;
	}

	/**
	 * Returns the boot id that is stored in this instance, or {@link #UNKNOWN}. Prefer
	 * {@link Rumor#bootId()}. A rumor in the member table stores the boot id in a field
	 * of its own, and not in its extension fields. This method cannot see that field.
	 */
	long bootId() {
		return (this.bootId != 0) ? Integer.toUnsignedLong(this.bootId) : UNKNOWN;
	}

	/**
	 * Returns the members that suspect the subject after a failed probe.
	 * @return their URIs
	 */
	public List<MemberUri> suspectedBy() {
		return this.suspectedBy;
	}

	/**
	 * Returns the suspecting members that received ICMP port unreachable.
	 * @return their URIs
	 */
	public List<MemberUri> refused() {
		return this.refused;
	}

	/**
	 * Returns the fingerprints of the subject's encryption keys.
	 * @return the fingerprints, primary key first; may be empty
	 */
	public List<Integer> keys() {
		return this.keys;
	}

	/**
	 * Returns the subject's current address.
	 * @return the IPv4 address as an unsigned number, or 0 if it is unknown
	 */
	public int address() {
		return this.address;
	}

	/**
	 * Returns an instance with the fields that the member table keeps. These fields are
	 * the capabilities and the encryption key fingerprints. If this instance omits one of
	 * these fields, the value comes from {@code previous}. The table entry stores the
	 * boot id outside its extension fields; see {@link Rumor#bootId()}.
	 * @param previous the extension fields of the member's previous table entry
	 */
	RumorExtensionFields retainedFields(RumorExtensionFields previous) {
		boolean complete = previous.equals(NONE) || (this.capabilities != UNKNOWN && this.bootId != 0);
		if (complete && this.suspectedBy.isEmpty() && this.refused.isEmpty()) {
			return this;
		}
		return ofSelf((this.capabilities != UNKNOWN) ? this.capabilities : previous.capabilities, UNKNOWN)
			.withKeys(!this.keys.isEmpty() ? this.keys : previous.keys);
	}

	/**
	 * Returns a copy without the boot id and the address, which are specific to one
	 * process.
	 */
	RumorExtensionFields withoutBootId() {
		return (this.bootId == 0 && this.address == 0) ? this
				: new RumorExtensionFields(this.capabilities, UNKNOWN, this.suspectedBy, this.refused, this.keys);
	}

	/**
	 * Compares all fields except the boot id and the address.
	 */
	// The identity check skips the list comparisons
	@SuppressWarnings("ReferenceEquality")
	boolean equalsIgnoringProcess(RumorExtensionFields other) {
		return this == other || (this.capabilities == other.capabilities && this.suspectedBy.equals(other.suspectedBy)
				&& this.refused.equals(other.refused) && this.keys.equals(other.keys));
	}

	@Override
	public boolean equals(@Nullable Object other) {
		return other instanceof RumorExtensionFields that && this.bootId == that.bootId && this.address == that.address
				&& equalsIgnoringProcess(that);
	}

	@Override
	public int hashCode() {
		int numbers = 31 * this.capabilities + this.bootId;
		return 31 * (31 * (31 * numbers + this.suspectedBy.hashCode()) + this.refused.hashCode())
				+ this.keys.hashCode();
	}

	@Override
	public String toString() {
		return "RumorExtensionFields[capabilities=" + this.capabilities + ", bootId=" + bootId() + ", suspectedBy="
				+ this.suspectedBy + ", refused=" + this.refused + ", keys=" + this.keys + ", address="
				+ Integer.toHexString(this.address) + "]";
	}

}
