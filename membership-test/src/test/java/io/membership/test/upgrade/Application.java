package io.membership.test.upgrade;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.membership.Binary;
import io.membership.Encryption;
import io.membership.EncryptionKey;
import io.membership.Member;
import io.membership.MemberStatus;
import io.membership.MemberStatusChangedEvent;
import io.membership.Membership;
import io.membership.MembershipBuilder;
import io.membership.MembershipCipher;
import io.membership.MembershipOptions;
import io.membership.net.Platform;
import org.jspecify.annotations.Nullable;

/**
 * An application with a node, as somebody wrote it for an earlier version of the engine:
 * it runs with that one and with today's. What it is given consists of types that all
 * versions share.
 */
public final class Application implements Instance {

	/** Each is stretched once only, which takes a while. */
	private static final Map<String, EncryptionKey> KEYS = new ConcurrentHashMap<>();

	private final Membership membership;

	/**
	 * Starts the application. It has lifelines if its engine knows them.
	 * @param platform the {@link Platform} of this application's engine
	 * @param mesh the name of the mesh
	 * @param seed the URI of a member, maybe this one
	 * @param cipher the name of a {@link MembershipCipher}
	 * @param key the bytes of the key, each a character
	 * @param payload what the others shall know
	 * @param onTrouble told whenever somebody seems to be ill or dead
	 */
	public Application(Object platform, String mesh, String seed, String cipher, String key,
			Map<String, Object> payload, Consumer<String> onTrouble) {
		MembershipBuilder builder = Membership.builder().platform((Platform) platform).clusterName(mesh).seeds(seed);
		if (!cipher.equals(MembershipCipher.NONE.name())) {
			builder.encryption(Encryption.of(MembershipCipher.valueOf(cipher), KEYS.computeIfAbsent(key,
					(bytes) -> EncryptionKey.ofBytes(bytes.getBytes(StandardCharsets.ISO_8859_1)))));
		}
		if (Stream.of(MembershipOptions.class.getMethods())
			.anyMatch((method) -> method.getName().equals("lifelines"))) {
			builder.options(MembershipOptions.builder().lifelines(true).build());
		}
		payload.forEach(builder::payload);
		builder.listener((event) -> {
			if (event instanceof MemberStatusChangedEvent change
					&& (change.status() == MemberStatus.SUSPECT || change.status() == MemberStatus.DEAD)) {
				onTrouble.accept(change.toString());
			}
		});
		this.membership = builder.start();
	}

	@Override
	public Map<String, String> members() {
		Map<String, String> members = new TreeMap<>();
		for (Member member : this.membership) {
			members.put(member.uri().toString(), member.status() + " " + text(member.payload()));
		}
		return members;
	}

	/** Writes a value in a way that does not depend on the version. */
	static String text(@Nullable Object value) {
		if (value instanceof Map<?, ?> map) {
			Map<String, String> texts = new TreeMap<>();
			map.forEach((key, element) -> texts.put(String.valueOf(key), text(element)));
			return texts.toString();
		}
		if (value instanceof List<?> list) {
			return list.stream().map(Application::text).toList().toString();
		}
		return (value instanceof byte[] bytes) ? text(Binary.of(bytes)) : String.valueOf(value);
	}

	@Override
	public boolean listen(Consumer<String> listener) {
		boolean able = Stream.of(Membership.class.getMethods())
			.anyMatch((method) -> method.getName().equals("publish"));
		if (able) {
			this.membership.addPublishedEventListener((event) -> listener.accept(event.name()));
		}
		return able;
	}

	@Override
	public void publish(String name) {
		this.membership.publish(name, null);
	}

	@Override
	public void stop() {
		this.membership.close();
	}

}
