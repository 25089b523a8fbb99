package io.membership.node;

import java.security.SecureRandom;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

import io.membership.Encryption;
import io.membership.InvalidPayloadException;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipCipher;
import io.membership.message.WireFormat;
import io.membership.wire.DatagramCodec;
import io.membership.wire.SealingContext;
import io.membership.wire.Senders;
import org.jspecify.annotations.Nullable;

/**
 * Holds the encryption settings of a running node and the codec that applies them. Both
 * can be replaced at runtime, for example to rotate a key. Confined to the protocol
 * thread unless noted otherwise.
 */
final class NodeEncryption {

	private final SealingContext context;

	private final MemberView view;

	private final long clusterTag;

	private final Set<Long> acceptedClusterTags;

	/** The cipher that each member last used, if this node accepts several ciphers. */
	private final Map<MemberUri, MembershipCipher> peerCiphers = new ConcurrentHashMap<>();

	private volatile Encryption settings;

	private DatagramCodec codec;

	NodeEncryption(Encryption settings, SealingContext context, MemberView view) {
		this.context = context;
		this.view = view;
		this.clusterTag = context.cluster();
		this.acceptedClusterTags = context.clusters();
		this.settings = settings;
		this.codec = createCodec(settings);
	}

	/** Returns the wire format for size checks while no node is running. */
	static WireFormat format(Encryption settings) {
		MemberUri placeholder = MemberUri.of("localhost", 0);
		return DatagramCodec.of(settings, new SealingContext("", () -> placeholder, new SecureRandom(), new Senders()));
	}

	private DatagramCodec createCodec(Encryption encryption) {
		return DatagramCodec.of(encryption, this.context).sharing(this.view::kept);
	}

	DatagramCodec codec() {
		return this.codec;
	}

	/**
	 * Replaces the settings and the codec.
	 * @param onChanged runs after the replacement. If it throws
	 * {@link InvalidPayloadException}, the previous settings are restored.
	 */
	void update(Encryption changed, Runnable onChanged) {
		Encryption previousSettings = this.settings;
		DatagramCodec previousCodec = this.codec;
		this.settings = changed;
		this.codec = createCodec(changed);
		try {
			onChanged.run();
			this.peerCiphers.clear();
		}
		catch (InvalidPayloadException ex) {
			this.settings = previousSettings;
			this.codec = previousCodec;
			throw ex;
		}
	}

	/** Records the cipher of the packet that was just decoded for its sender. */
	void recordCipher(MemberUri sender) {
		if (this.settings.accepted().size() > 1 && this.view.contains(sender)) {
			this.peerCiphers.put(sender, this.codec.lastCipher());
		}
	}

	void forget(MemberUri member) {
		this.peerCiphers.remove(member);
	}

	/**
	 * Returns the cipher of each alive or suspect member, where it is known. May be
	 * called by any thread.
	 */
	Map<MemberUri, MembershipCipher> ciphers() {
		Encryption current = this.settings;
		MemberUri self = this.view.self().uri();
		Map<MemberUri, MembershipCipher> ciphers = new TreeMap<>();
		this.view.snapshot().forEach((uri, member) -> {
			boolean usesOwnCipher = current.accepted().size() == 1 || uri.equals(self);
			MembershipCipher cipher = usesOwnCipher ? current.cipher() : this.peerCiphers.get(uri);
			if (cipher != null && (member.status() == MemberStatus.ALIVE || member.status() == MemberStatus.SUSPECT)) {
				ciphers.put(uri, cipher);
			}
		});
		return Collections.unmodifiableMap(ciphers);
	}

	List<Integer> keyFingerprints() {
		return this.settings.fingerprints();
	}

	/** Returns the hash of the cluster name that identifies this cluster in packets. */
	long clusterTag() {
		return this.clusterTag;
	}

	Set<Long> acceptedClusterTags() {
		return this.acceptedClusterTags;
	}

	/** Returns the cluster name with a tag, or {@code null} if it cannot be guessed. */
	@Nullable String guessClusterName(long tag) {
		return this.context.nameOf(tag);
	}

}
