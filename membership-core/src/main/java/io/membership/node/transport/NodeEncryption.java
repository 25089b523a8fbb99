package io.membership.node.transport;

import java.security.SecureRandom;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

import io.membership.Encryption;
import io.membership.InvalidPayloadException;
import io.membership.MemberUri;
import io.membership.MembershipCipher;
import io.membership.node.state.ReadableMemberList;
import io.membership.packet.WireFormat;
import io.membership.support.Advice;
import io.membership.support.MemberStatuses;
import io.membership.wire.PacketCodec;
import io.membership.wire.encryption.PacketCipherContext;
import io.membership.wire.encryption.SenderReplayCache;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the encryption settings of a running node and the codec that applies them. Both
 * can be replaced at runtime, for example to rotate a key. Confined to the protocol
 * thread unless noted otherwise.
 */
public final class NodeEncryption {

	private static final Logger logger = LoggerFactory.getLogger(NodeEncryption.class);

	private final PacketCipherContext context;

	private final ReadableMemberList memberList;

	private final long clusterTag;

	private final Set<Long> acceptedClusterTags;

	/**
	 * The cipher that each member last used. The map is filled only if this node accepts
	 * several ciphers.
	 */
	private final Map<MemberUri, MembershipCipher> peerCiphers = new ConcurrentHashMap<>();

	private volatile Encryption settings;

	private PacketCodec codec;

	public NodeEncryption(Encryption settings, PacketCipherContext context, ReadableMemberList memberList) {
		this.context = context;
		this.memberList = memberList;
		this.clusterTag = context.clusterTag();
		this.acceptedClusterTags = context.acceptedClusterTags();
		this.settings = settings;
		this.codec = createCodec(settings);
		warnIfWeakerCipherIsNew(Encryption.NONE, settings);
	}

	/**
	 * Returns the wire format for the given settings. Callers use it to check packet
	 * sizes without a running node.
	 */
	public static WireFormat format(Encryption settings) {
		MemberUri placeholder = MemberUri.of("localhost", 0);
		return PacketCodec.of(settings,
				new PacketCipherContext("", () -> placeholder, new SecureRandom(), new SenderReplayCache()));
	}

	private PacketCodec createCodec(Encryption encryption) {
		return PacketCodec.of(encryption, this.context).internUrisWith(this.memberList::intern);
	}

	public PacketCodec codec() {
		return this.codec;
	}

	/**
	 * Replaces the settings and the codec.
	 * @param onChanged runs after the replacement. If it throws
	 * {@link InvalidPayloadException}, the previous settings are restored.
	 */
	public void update(Encryption changed, Runnable onChanged) {
		Encryption previousSettings = this.settings;
		PacketCodec previousCodec = this.codec;
		this.settings = changed;
		this.codec = createCodec(changed);
		try {
			onChanged.run();
			this.peerCiphers.clear();
			warnIfWeakerCipherIsNew(previousSettings, changed);
		}
		catch (InvalidPayloadException ex) {
			this.settings = previousSettings;
			this.codec = previousCodec;
			throw ex;
		}
	}

	private static void warnIfWeakerCipherIsNew(Encryption previous, Encryption current) {
		List<MembershipCipher> weaker = weakerAcceptedCiphers(current);
		if (!weakerAcceptedCiphers(previous).containsAll(weaker)) {
			logger.warn("This node encrypts with {}, but also accepts {}, so a host without the key can still send it "
					+ "packets. 'membership.encryption.accept' is needed only until all members use {}. "
					+ Advice.CHANGE_CIPHER, current.cipher(), weaker, current.cipher());
		}
	}

	/** The ciphers are declared from the weakest to the strongest. */
	private static List<MembershipCipher> weakerAcceptedCiphers(Encryption settings) {
		return settings.accepted().stream().filter((cipher) -> cipher.compareTo(settings.cipher()) < 0).toList();
	}

	/** Records which cipher a sender used for the packet that was just decoded. */
	void recordCipher(MemberUri sender) {
		if (this.settings.accepted().size() > 1 && this.memberList.contains(sender)) {
			this.peerCiphers.put(sender, this.codec.lastCipher());
		}
	}

	public void forget(MemberUri member) {
		this.peerCiphers.remove(member);
	}

	/**
	 * Returns the cipher of each alive or suspect member, where it is known. May be
	 * called by any thread.
	 */
	public Map<MemberUri, MembershipCipher> ciphers() {
		Encryption current = this.settings;
		MemberUri self = this.memberList.self().uri();
		Map<MemberUri, MembershipCipher> ciphers = new TreeMap<>();
		this.memberList.snapshot().forEach((uri, member) -> {
			boolean usesOwnCipher = current.accepted().size() == 1 || uri.equals(self);
			MembershipCipher cipher = usesOwnCipher ? current.cipher() : this.peerCiphers.get(uri);
			if (cipher != null && MemberStatuses.isAliveOrSuspect(member)) {
				ciphers.put(uri, cipher);
			}
		});
		return Collections.unmodifiableMap(ciphers);
	}

	public List<Integer> keyFingerprints() {
		return this.settings.fingerprints();
	}

	/** Returns the hash of the cluster name that identifies this cluster in packets. */
	public long clusterTag() {
		return this.clusterTag;
	}

	public Set<Long> acceptedClusterTags() {
		return this.acceptedClusterTags;
	}

	/**
	 * Returns the cluster name that has the given hash, or {@code null} if the name
	 * cannot be guessed. A hash cannot be reversed, so this method tries likely names.
	 * The result is used for log messages and diagnostics.
	 */
	public @Nullable String guessClusterName(long tag) {
		return this.context.guessClusterName(tag);
	}

}
