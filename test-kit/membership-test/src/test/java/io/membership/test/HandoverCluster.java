package io.membership.test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

import io.membership.MemberUri;
import io.membership.Membership;
import io.membership.MembershipBuilder;
import io.membership.MembershipObserver;
import io.membership.Ownership;
import io.membership.node.NodeEngine;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Instances that keep state for their keys. An instance <em>uses</em> a key from the time
 * at which its listener loads the key until it has saved it, which takes virtual time.
 * The cluster records each key that two running instances use at once.
 */
final class HandoverCluster implements AutoCloseable {

	static final List<String> KEYS = IntStream.range(0, 24).mapToObj((key) -> "key-" + key).toList();

	final VirtualNetwork network;

	final List<Instance> instances = new ArrayList<>();

	final List<String> overlaps = new ArrayList<>();

	/** Those {@link #overlaps} in which the earlier user's hold was still valid. */
	final List<String> validOverlaps = new ArrayList<>();

	List<String> jobs = List.of("rooms");

	Supplier<Duration> saveTime = () -> Duration.ZERO;

	UnaryOperator<MembershipBuilder> settings = UnaryOperator.identity();

	/** Without listeners, the instances load no key. */
	boolean hasListeners = true;

	long packets;

	/** How many keys were loaded ahead of their handover. */
	int receivedKeys;

	private int errors;

	private int hostCount;

	HandoverCluster(long seed) {
		this.network = new VirtualNetwork(seed);
	}

	/** Starts instances, and waits until they own their keys. */
	HandoverCluster form(int size) {
		IntStream.range(0, size).forEach((_) -> start());
		this.network.run(Duration.ofSeconds(5));
		return this;
	}

	Instance start() {
		return start(this.hostCount++, 1);
	}

	/** The host with the number 0 is the seed. */
	Instance start(int host, int weight) {
		this.hostCount = Math.max(this.hostCount, host + 1);
		Instance added = new Instance(host, weight);
		this.instances.add(added);
		added.node.start();
		return added;
	}

	int hostCount() {
		return this.hostCount;
	}

	/** Returns whether each key is used by exactly one instance, which also owns it. */
	boolean isStable() {
		return this.jobs.stream().allMatch((job) -> KEYS.stream().allMatch((key) -> {
			List<Instance> users = users(new Key(job, key));
			return users.size() == 1 && users.getFirst().node.ownership(job).isMine(key);
		}));
	}

	private List<Instance> users(Key key) {
		return this.instances.stream().filter((instance) -> instance.loaded.containsKey(key)).toList();
	}

	@Override
	public void close() {
		List.copyOf(this.instances).forEach(Instance::crash);
		assertThat(this.errors).as("the errors that the nodes have logged").isZero();
	}

	record Key(String job, String name) {
	}

	final class Instance {

		final int number;

		final VirtualHost host;

		final Membership node;

		final Map<Key, Ownership.Hold> loaded = new HashMap<>();

		Supplier<Duration> ownSaveTime = () -> HandoverCluster.this.saveTime.get();

		/** How often this instance has begun to save a key. */
		int saves;

		/** A frozen node still runs the calls of its API, so the instance makes none. */
		boolean isPaused;

		private final List<Key> saving = new ArrayList<>();

		private Instance(int number, int weight) {
			this.number = number;
			this.host = HandoverCluster.this.network.host("10.0.%d.%d".formatted(number / 250, 1 + number % 250));
			this.host.useDeterministicListeners();
			MembershipObserver counter = new MembershipObserver() {

				@Override
				public void sent(MessageType type, int size) {
					HandoverCluster.this.packets++;
				}

				@Override
				public void protocolFailed() {
					HandoverCluster.this.errors++;
				}

				@Override
				public void listenerFailed() {
					HandoverCluster.this.errors++;
				}

			};
			this.node = HandoverCluster.this.settings
				.apply(Membership.builder().platform(this.host).seeds("10.0.0.1:3301").observer(counter))
				.build();
			for (String job : HandoverCluster.this.jobs) {
				if (HandoverCluster.this.hasListeners) {
					this.node.ownership(job).addListener((_) -> update(job));
				}
				else {
					assertThat(this.node.ownership(job).tryHold(Ownership.WHOLE)).isNull();
				}
				this.node.ownership(job).takePart(weight);
			}
		}

		Ownership job() {
			return this.node.ownership(HandoverCluster.this.jobs.getFirst());
		}

		NodeEngine engine() {
			return NodeEngine.of(this.node);
		}

		MemberUri uri() {
			return this.node.myself().uri();
		}

		/** Asks for each key ahead of its handover, by messages that take a while. */
		void requestKeys(String job, Supplier<Duration> delay) {
			KEYS.forEach((name) -> engine().keyTransfer(job)
				.request(name, (member, key, question, onAnswer) -> after(delay.get(), () -> {
					Consumer<byte[]> reply = (answer) -> after(delay.get(), () -> {
						onAnswer.accept(answer);
						after(Duration.ofMillis(1), () -> loadReceived(job, key));
					});
					HandoverCluster.this.instances.stream()
						.filter((other) -> other.uri().equals(member))
						.findFirst()
						.ifPresentOrElse(
								(other) -> other.after(Duration.ZERO,
										() -> other.engine().keyTransfer(job).answer(uri(), key, question, reply)),
								() -> reply.accept(new byte[0]));
				})));
		}

		private void loadReceived(String job, String key) {
			if (HandoverCluster.this.instances.contains(this) && !this.loaded.containsKey(new Key(job, key))) {
				load(new Key(job, key), this.node.ownership(job));
				HandoverCluster.this.receivedKeys += this.loaded.containsKey(new Key(job, key)) ? 1 : 0;
			}
		}

		private void after(Duration delay, Runnable action) {
			VirtualNetwork time = HandoverCluster.this.network;
			time.locked(() -> {
				time.after(delay.toNanos(), () -> {
					if (this.isPaused) {
						after(Duration.ofMillis(100), action);
					}
					else {
						action.run();
					}
				});
				return true;
			});
		}

		private void update(String job) {
			Ownership ownership = this.node.ownership(job);
			for (String name : KEYS) {
				Key key = new Key(job, name);
				if (!this.loaded.containsKey(key)) {
					load(key, ownership);
				}
				else if ((!ownership.isMine(name) || !this.loaded.get(key).isValid()) && !this.saving.contains(key)) {
					save(key);
				}
			}
		}

		private void load(Key key, Ownership ownership) {
			Ownership.Hold hold = ownership.tryHold(key.name());
			if (hold != null) {
				for (Instance other : users(key)) {
					String overlap = "%s takes %s from %s at %s".formatted(this, key, other,
							HandoverCluster.this.network.elapsed());
					HandoverCluster.this.overlaps.add(overlap);
					if (other.loaded.get(key).isValid()) {
						HandoverCluster.this.validOverlaps.add(overlap);
					}
				}
				this.loaded.put(key, hold);
			}
		}

		private void save(Key key) {
			this.saves++;
			this.saving.add(key);
			after(this.ownSaveTime.get(), () -> {
				this.saving.remove(key);
				this.loaded.remove(key).close();
				update(key.job());
			});
		}

		/** Leaves gracefully. Virtual time passes while the node waits for the saves. */
		void close() {
			this.node.close();
			HandoverCluster.this.instances.remove(this);
		}

		void setPaused(boolean paused) {
			this.isPaused = paused;
			if (paused) {
				this.host.freeze();
			}
			else {
				this.host.thaw();
			}
		}

		void crash() {
			HandoverCluster.this.instances.remove(this);
			this.node.crash();
		}

		@Override
		public String toString() {
			return "instance " + this.number;
		}

	}

}
