package io.membership.benchmark;

import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;

import io.membership.Encryption;
import io.membership.EncryptionKey;
import io.membership.Membership;
import io.membership.MembershipCipher;
import io.membership.Ownership;
import org.jspecify.annotations.Nullable;

/**
 * Owns a key from when its listener has seen the key until {@code isMine} is false. The
 * gap thus includes the listeners of both the old and the new owner.
 */
final class MembershipKeyOwner implements KeyOwner {

	private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(10);

	private final List<String> names = IntStream.range(0, KEYS).mapToObj((key) -> "key-" + key).toList();

	private volatile BitSet seenByListener = new BitSet();

	private volatile @Nullable Ownership ownership;

	private @Nullable Membership node;

	@Override
	public String start(List<String> seeds) {
		Membership node = Membership.builder()
			.bindAddress(CachingApplication.HOST)
			.advertisedHost(CachingApplication.HOST)
			.port(0)
			.encryption(Encryption.of(MembershipCipher.AES_256_GCM, EncryptionKey.ofBytes(new byte[32])))
			.seeds(seeds.toArray(String[]::new))
			.build();
		Ownership ownership = node.ownership("keys");
		this.node = node;
		this.ownership = ownership;
		ownership.addListener(this::onOwnersChanged);
		node.start();
		// The starter, too, lets a sharded job take part only after the join
		node.awaitJoinAttempt(JOIN_TIMEOUT);
		ownership.takePart();
		return CachingApplication.HOST + ":" + node.myself().uri().port();
	}

	private void onOwnersChanged(Ownership ownership) {
		BitSet mine = new BitSet();
		for (int key = 0; key < KEYS; key++) {
			mine.set(key, ownership.isMine(this.names.get(key)));
		}
		this.seenByListener = mine;
	}

	@Override
	public boolean owns(int key) {
		Ownership ownership = this.ownership;
		return ownership != null && this.seenByListener.get(key) && ownership.isMine(this.names.get(key));
	}

	@Override
	public void stop() {
		if (this.node != null) {
			this.node.close();
		}
	}

}
