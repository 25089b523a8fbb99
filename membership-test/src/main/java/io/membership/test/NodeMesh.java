package io.membership.test;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.membership.Encryption;
import io.membership.EncryptionKey;
import io.membership.InvalidOptionException;
import io.membership.InvalidPayloadException;
import io.membership.MemberUri;
import io.membership.Membership;
import io.membership.MembershipBuilder;
import io.membership.MembershipCipher;
import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import io.membership.MembershipPreset;
import org.jspecify.annotations.Nullable;

/**
 * The cluster of a {@link NodeScenario}. It starts, stops, moves and reconfigures nodes
 * on a {@link VirtualNetwork}, and runs the {@link Promise checkers} while time advances.
 * Each process has its own {@link VirtualHost}, and several hosts may share an address.
 * By default, the first three nodes are the seeds.
 */
final class NodeMesh implements AutoCloseable {

	private static final int PORT = MembershipBuilder.DEFAULT_PORT;

	private static final int SEEDS = 3;

	private static final int MEMBERS_PER_SHARED_HOST = 4;

	/** Leaves room for members that move to the next port. */
	private static final int PORT_DISTANCE = 100;

	static final String PAYLOAD = "p";

	private static final String ONE_NAME = "mesh";

	/** Limits the cluster to a size that can be simulated in seconds. */
	private static final int MOST_NODES = 400;

	private static final Instant BEGIN = Instant.parse("2025-01-01T00:00:00Z");

	/** The interval at which the checkers run. */
	private static final Duration GLANCE = Duration.ofMillis(500);

	private final NodeScenario scenario;

	private final Consumer<String> log;

	private final VirtualNetwork network;

	private final List<Node> living = new ArrayList<>();

	private final List<Node> former = new ArrayList<>();

	private final List<Membership> started = new ArrayList<>();

	private final Recovery recovery = new Recovery(this);

	private final List<Promise> promises = new ArrayList<>();

	private final Reachability reachability;

	private Duration nextGlance = GLANCE;

	private Encryption encryption;

	private int keys;

	/** How often the key was replaced without a rotation. */
	private int keyGeneration;

	private int hosts;

	NodeMesh(NodeScenario scenario, Consumer<String> log) {
		this.scenario = scenario;
		this.log = log;
		this.network = new VirtualNetwork(scenario.seed(), BEGIN);
		this.network.limitRefusals();
		this.reachability = new Reachability(this.network);
		this.encryption = encryption();
		this.promises.add(new AccuracyPromise(this));
		if (scenario.has(Setting.TARANTOOL)) {
			this.promises.add(new TarantoolPromise(this));
		}
		if (scenario.has(Setting.LIFELINES)) {
			this.promises.add(new LifelinePromise(this));
		}
		if (scenario.has(Setting.EVENTS)) {
			this.promises.add(new EventPromise(this));
		}
		if (scenario.has(Setting.OWNERS)) {
			this.promises.add(new OwnershipPromise(this));
		}
		this.hosts = scenario.size();
		IntStream.range(0, scenario.size()).forEach((number) -> start(addressOf(number), name(number), portOf(number)));
		lookUpSome(new SplittableRandom(scenario.seed()));
		run(Duration.ofSeconds(10));
	}

	// Setup

	private Encryption encryption() {
		return this.scenario.has(Setting.GCM) ? Encryption.of(MembershipCipher.AES_256_GCM, nextKey())
				: this.scenario.has(Setting.CBC) ? Encryption.of(MembershipCipher.AES_256_CBC, nextKey())
						: Encryption.NONE;
	}

	private EncryptionKey nextKey() {
		byte[] key = new byte[EncryptionKey.LENGTH];
		key[0] = (byte) ++this.keys;
		return EncryptionKey.ofBytes(key);
	}

	private String nextHost() {
		return address(this.hosts++);
	}

	private static String address(int host) {
		return "10.0." + host / 250 + "." + (host % 250 + 1);
	}

	/** Returns the initial address of the process with the given number. */
	private String addressOf(int number) {
		return address(sharesHost(number) ? number % sharedHosts() : number);
	}

	private int portOf(int number) {
		return PORT + (sharesHost(number) ? PORT_DISTANCE * (number / sharedHosts()) : 0);
	}

	private boolean sharesHost(int number) {
		return this.scenario.has(Setting.SHARED_HOSTS) && number < this.scenario.size();
	}

	private int sharedHosts() {
		return Math.max(2, (this.scenario.size() + MEMBERS_PER_SHARED_HOST - 1) / MEMBERS_PER_SHARED_HOST);
	}

	private @Nullable String name(int number) {
		return this.scenario.has(Setting.NAMED) ? "m" + number : null;
	}

	private String[] seeds() {
		return this.scenario.has(Setting.LOOKED_UP) ? new String[] { "dns:///" + ONE_NAME }
				: IntStream.range(0, this.scenario.has(Setting.ONE_SEED) ? 1 : SEEDS)
					.mapToObj(this::seed)
					.toArray(String[]::new);
	}

	private String seed(int number) {
		String name = name(number);
		return ((name != null) ? name : addressOf(number)) + ":" + portOf(number);
	}

	private void start(String address, @Nullable String name, int port) {
		start(address, name, port, Map.of(), this.scenario.has(Setting.TARANTOOL) && this.started.size() % 2 == 1);
	}

	private Node start(String address, @Nullable String name, int port, Map<String, Object> payload,
			boolean isTarantool) {
		int number = this.started.size();
		String place = isTaken(address, port) ? nextHost() : address;
		VirtualHost host = this.network.host(place);
		host.callListenersInTurn();
		MembershipBuilder builder = Membership.builder()
			.platform(host)
			.port(port)
			.advertisedHost(name)
			.seeds(seeds())
			.encryption(this.encryption)
			.options(isTarantool ? this.scenario.tarantoolOptions(number) : this.scenario.options(number))
			.observer(this.recovery);
		builder.allowedMembers(allowedBy(number));
		if (name != null && !this.former.stream().anyMatch((node) -> name.equals(node.name()))) {
			this.network.name(name, host);
		}
		Membership membership = builder.build();
		Node node = new Node(host, place, name, membership, isTarantool);
		node.keyGeneration(this.keyGeneration);
		this.promises.forEach((promise) -> promise.watch(node));
		try {
			membership.setPayload(PAYLOAD, payload.get(PAYLOAD));
		}
		catch (InvalidPayloadException ex) {
			log(node + " starts without its payload, which does not fit with its new options");
		}
		start(node);
		this.started.add(membership);
		this.living.add(node);
		this.former.removeIf((other) -> other.uri().equals(node.uri()));
		return node;
	}

	private void start(Node node) {
		node.start(now());
		this.promises.forEach((promise) -> promise.started(node));
	}

	private List<MemberUri> allowedBy(int number) {
		if (!this.scenario.has(Setting.RESTRICTED) || number % 3 != 0) {
			return List.of();
		}
		return IntStream.range(0, MOST_NODES)
			.filter((other) -> other < SEEDS || other == number || other % 4 != 0)
			.mapToObj((other) -> MemberUri.parse(seed(other)))
			.toList();
	}

	boolean allows(Node node, Node other) {
		List<MemberUri> allowed = allowedBy(this.started.indexOf(node.membership()));
		return allowed.isEmpty() || allowed.contains(other.uri());
	}

	/**
	 * Returns whether a running node uses the address and port, which can happen after
	 * nodes have swapped addresses.
	 */
	private boolean isTaken(String address, int port) {
		return this.living.stream().anyMatch((node) -> node.address().equals(address) && node.uri().port() == port);
	}

	// Support for fault injection

	VirtualNetwork network() {
		return this.network;
	}

	List<Node> living() {
		return List.copyOf(this.living);
	}

	/** Returns the running members that advertise a URI. */
	List<Node> living(MemberUri uri) {
		return this.living.stream().filter((node) -> node.uri().equals(uri)).toList();
	}

	Reachability reachability() {
		return this.reachability;
	}

	List<Node> former() {
		return List.copyOf(this.former);
	}

	boolean hasTrouble(Trouble.Kind kind) {
		return this.scenario.troubles().stream().anyMatch((trouble) -> trouble.kind() == kind);
	}

	List<Promise> promises() {
		return this.promises;
	}

	Recovery recovery() {
		return this.recovery;
	}

	Duration now() {
		return this.network.elapsed();
	}

	/** Advances virtual time and runs the checkers periodically. */
	void run(Duration duration) {
		Duration end = now().plus(duration);
		this.reachability.record(this.living, end);
		while (this.nextGlance.compareTo(end) <= 0) {
			this.network.run(this.nextGlance.minus(now()));
			this.nextGlance = now().plus(GLANCE);
			this.promises.forEach(Promise::glance);
		}
		this.network.run(end.minus(now()));
	}

	/** Returns a random running node. */
	Node any(SplittableRandom random) {
		return this.living.get(random.nextInt(this.living.size()));
	}

	/**
	 * Returns whether a seed other than this node is running, so that a restarted node
	 * can join immediately.
	 */
	boolean hasSeedBeside(Node node) {
		return this.living.stream().anyMatch((other) -> other != node && isSeed(other));
	}

	private boolean hasNamesakeElsewhere(Node node) {
		String name = node.name();
		return name != null && this.living.stream()
			.anyMatch((other) -> name.equals(other.name()) && !other.address().equals(node.address()));
	}

	private boolean isSeed(Node node) {
		return this.scenario.has(Setting.LOOKED_UP) ? node.uri().port() == PORT
				: List.of(seeds()).contains(node.uri().toString());
	}

	/**
	 * Returns whether the documented timings apply. They do if all members use all
	 * extensions and the same protocol period (also after a restart), can hold the
	 * complete member list, and have names that resolve to them.
	 */
	boolean isOrdinary() {
		Duration period = this.scenario.options(0).protocolPeriod();
		return Stream
			.of(Setting.HALF, Setting.SOME, Setting.TARANTOOL, Setting.TIGHT, Setting.CROWDED, Setting.RESTRICTED)
			.noneMatch(this.scenario::has)
				&& this.living.stream().noneMatch(this::hasNamesakeElsewhere)
				&& this.living.stream()
					.map(Node::options)
					.allMatch((options) -> options.protocolPeriod().equals(period)
							&& options.extensions().size() == MembershipExtension.values().length);
	}

	void log(String line) {
		this.log.accept("%8.1f s  %s".formatted(this.network.elapsed().toMillis() / 1000.0, line));
	}

	/**
	 * Returns random running nodes: usually one to three, sometimes up to 40%, and
	 * sometimes up to all but one.
	 */
	List<Node> some(SplittableRandom random) {
		int size = this.living.size();
		int most = switch (random.nextInt(6)) {
			case 0 -> size * 2 / 5;
			case 1 -> size - 1;
			default -> 3;
		};
		int count = Math.min(size - 1, 1 + random.nextInt(Math.max(1, most)));
		return draw(this.living, count, random);
	}

	static <T> List<T> draw(Collection<T> all, int count, SplittableRandom random) {
		List<T> left = new ArrayList<>(all);
		List<T> drawn = new ArrayList<>();
		while (drawn.size() < count && !left.isEmpty()) {
			drawn.add(left.remove(random.nextInt(left.size())));
		}
		return drawn;
	}

	static Duration upTo(long millis, SplittableRandom random) {
		return Duration.ofMillis(random.nextLong(millis));
	}

	// Starting and stopping nodes

	void join(int count) {
		for (int i = 0; i < count && this.started.size() < MOST_NODES; i++) {
			start(nextHost(), name(this.started.size()), PORT);
		}
	}

	void crash(Node node) {
		end(node);
		node.membership().crash();
	}

	void vanish(Node node) {
		node.host().unplug();
		crash(node);
	}

	void leave(Node node) {
		end(node);
		node.membership().close();
	}

	private void end(Node node) {
		this.living.remove(node);
		this.former.add(node);
	}

	private void crashOrLeave(Node node, SplittableRandom random) {
		if (random.nextBoolean()) {
			crash(node);
		}
		else {
			leave(node);
		}
	}

	Node comeBack(Node node, String address) {
		return start(address, node.name(), node.uri().port(), node.membership().myself().payload(), node.isTarantool());
	}

	void returnSome(SplittableRandom random) {
		draw(this.former, 1 + random.nextInt(1 + this.former.size()), random)
			.forEach((node) -> comeBack(node, node.address()));
	}

	void restart(Node node, SplittableRandom random) {
		crashOrLeave(node, random);
		run(upTo(500, random));
		if (random.nextBoolean()) {
			comeBack(node, node.address());
		}
		else {
			start(node);
			this.former.remove(node);
			this.living.add(node);
		}
	}

	/** Replaces a node with a new member, either on the same host or on a new host. */
	void replace(Node node, SplittableRandom random) {
		crashOrLeave(node, random);
		run(upTo(500, random));
		if (random.nextBoolean()) {
			start(node.address(), node.name(), node.uri().port() + 1);
		}
		else {
			join(1);
		}
	}

	void roll(SplittableRandom random) {
		long pause = random.nextInt(2000);
		for (Node node : living()) {
			crashOrLeave(node, random);
			join(1);
			run(Duration.ofMillis(pause));
		}
	}

	void blackout(SplittableRandom random) {
		List<Node> all = living();
		all.forEach((node) -> crashOrLeave(node, random));
		run(upTo(30_000, random));
		for (Node node : all) {
			comeBack(node, node.address());
			run(upTo(200, random));
		}
	}

	/** Temporarily runs a second process that advertises the URI of a random member. */
	void twin(SplittableRandom random) {
		Node node = draw(this.living, 1, random).get(0);
		VirtualHost host = this.network.host(nextHost());
		host.callListenersInTurn();
		Membership twin = Membership.builder()
			.platform(host)
			.advertisedHost(node.uri().host())
			.port(node.uri().port())
			.seeds(seeds())
			.encryption(this.encryption)
			.options(node.membership().options())
			.build();
		this.promises.forEach((promise) -> promise.watchTwin(node, twin));
		twin.start();
		Duration length = upTo(60_000, random);
		this.reachability.impair(node, now().plus(length));
		run(length);
		twin.crash();
	}

	// Address changes

	/**
	 * Restarts a node on a new host. Its DNS record, if it has one, may be updated late.
	 */
	void move(Node node, SplittableRandom random) {
		if (random.nextBoolean()) {
			vanish(node);
		}
		else {
			crash(node);
		}
		run(upTo(2000, random));
		comeBack(node, nextHost());
		followLate(random);
	}

	/** Restarts two nodes, each at the other's address. */
	void swap(SplittableRandom random) {
		List<Node> two = draw(this.living, 2, random);
		two.forEach(this::crash);
		for (int i = 0; i < two.size(); i++) {
			comeBack(two.get(i), two.get(two.size() - 1 - i).address());
		}
		followLate(random);
	}

	/** Updates the DNS records, either immediately or after a random delay. */
	private void followLate(SplittableRandom random) {
		run(random.nextBoolean() ? upTo(20_000, random) : Duration.ZERO);
		lead();
	}

	void rename(Node node) {
		int port = node.uri().port() + 1;
		while (isTaken(node.address(), port)) {
			port++;
		}
		node.membership().reinit(node.uri().host(), port);
		this.promises.forEach((promise) -> promise.started(node));
	}

	// DNS

	void loseNames(SplittableRandom random) {
		this.living.stream().filter((node) -> node.name() != null).forEach((node) -> this.network.name(node.name()));
		this.network.name(ONE_NAME);
		run(upTo(60_000, random));
		lead();
		lookUpSome(random);
	}

	/** Points the name of every running node at its current host. */
	private void lead() {
		this.living.stream()
			.filter((node) -> node.name() != null)
			.forEach((node) -> this.network.name(node.name(), node.host()));
	}

	private void lookUpSome(SplittableRandom random) {
		List<Node> found = this.living.stream().filter((node) -> node.uri().port() == PORT).toList();
		this.network.name(ONE_NAME, draw(found, SEEDS, random).stream().map(Node::host).toArray(VirtualHost[]::new));
	}

	// API calls

	/**
	 * Sets a payload of random size on all given nodes at once, shortened if it does not
	 * fit.
	 */
	void setPayloads(List<Node> some, SplittableRandom random) {
		int size = random.nextInt(1300);
		some.forEach((node) -> setPayload(node, size, random.nextInt(10)));
	}

	private static void setPayload(Node node, int size, int value) {
		try {
			node.membership().setPayload(PAYLOAD, value + "x".repeat(size));
		}
		catch (InvalidPayloadException ex) {
			setPayload(node, size * 4 / 5, value);
		}
	}

	/** Rotates the encryption key with the documented steps: install, use and remove. */
	void rotateKeys(SplittableRandom random) {
		if (this.encryption.isOn()) {
			String old = this.encryption.key().orElseThrow().fingerprint();
			EncryptionKey next = nextKey();
			Duration pause = upTo(300, random);
			encrypt(this.encryption.install(next), pause);
			encrypt(this.encryption.use(next.fingerprint()), pause);
			encrypt(this.encryption.remove(old), pause);
		}
	}

	/**
	 * Replaces the key on one node after another, without a rotation. Nodes with
	 * different keys cannot communicate meanwhile.
	 */
	void changeKey(SplittableRandom random) {
		if (this.encryption.isOn()) {
			this.keyGeneration++;
			encrypt(this.encryption.withKey(nextKey()), upTo(60_000 / this.living.size(), random));
		}
	}

	private void encrypt(Encryption changed, Duration pause) {
		this.encryption = changed;
		for (Node node : this.living) {
			node.membership().setEncryption(changed);
			if (node.keyGeneration() != this.keyGeneration) {
				node.keyGeneration(this.keyGeneration);
				this.reachability.impair(node, now());
			}
			run(pause);
		}
	}

	/** Toggles lifelines as well, where there are any. */
	void toggleExtensions(List<Node> some, SplittableRandom random) {
		MembershipExtension[] all = MembershipExtension.values();
		for (Node node : some.stream().filter((member) -> !member.isTarantool()).toList()) {
			if (node.options().extensions().isEmpty()) {
				this.promises.forEach((promise) -> promise.extensionsEnabled(node));
			}
			Set<MembershipExtension> changed = EnumSet.noneOf(MembershipExtension.class);
			changed.addAll(node.membership().options().extensions());
			MembershipExtension one = all[random.nextInt(all.length)];
			if (!changed.remove(one)) {
				changed.add(one);
			}
			boolean lifelines = this.scenario.has(Setting.LIFELINES) && !node.membership().options().lifelines();
			updateOptions(node, (options) -> options.extensions(changed).lifelines(lifelines));
		}
	}

	/**
	 * Updates the options. If the node rejects them because its payload would no longer
	 * fit, clears the payload and retries.
	 */
	private static void updateOptions(Node node, UnaryOperator<MembershipOptions.Builder> change) {
		try {
			node.membership().updateOptions(change);
		}
		catch (InvalidOptionException ex) {
			node.membership().setPayload(Map.of(PAYLOAD, ""));
			node.membership().updateOptions(change);
		}
	}

	void setPreset(SplittableRandom random) {
		MembershipPreset[] all = MembershipPreset.values();
		MembershipOptions preset = all[random.nextInt(all.length)].options();
		this.living.forEach((node) -> updateOptions(node, (options) -> {
			MembershipOptions before = node.membership().options();
			return preset.toBuilder()
				.extensions(before.extensions())
				.suspectTimeout((node.isTarantool() ? before : preset).suspectTimeout())
				.maxMembers(before.maxMembers())
				.forgetAfter(before.forgetAfter())
				.lifelines(before.lifelines());
		}));
	}

	void remove(Node node, SplittableRandom random) {
		draw(List.copyOf(node.membership().members().keySet()), 1 + random.nextInt(3), random)
			.forEach(node.membership()::removeMember);
	}

	void markLeft(Node node, SplittableRandom random) {
		draw(this.living, 1 + random.nextInt(3), random).stream()
			.filter((other) -> other != node)
			.forEach((other) -> node.membership().markLeft(other.uri()));
	}

	void addFormer(Node node, SplittableRandom random) {
		draw(this.former, 1 + random.nextInt(3), random).forEach((other) -> node.membership().addMember(other.uri()));
	}

	// Recovery

	/**
	 * Heals the network and DNS, and ensures that at least one seed is running.
	 */
	void recover() {
		new Outages(this).heal();
		living().forEach(this::joinNamesakes);
		if (this.living.stream().noneMatch(this::isSeed)) {
			String seed = name(0);
			// Another node may have taken the seed's original address
			start((seed != null) ? hostOf(seed) : address(0), seed, PORT);
		}
		lead();
		lookUpSome(new SplittableRandom(this.scenario.seed()));
	}

	/**
	 * Moves a node to the host that its name resolves to. A name resolves to one host, so
	 * all nodes that advertise the name must run there.
	 */
	private void joinNamesakes(Node node) {
		String name = node.name();
		if (name != null && !hostOf(name).equals(node.address())) {
			leave(node);
			if (!isTaken(hostOf(name), node.uri().port())) {
				comeBack(node, hostOf(name));
			}
		}
	}

	private String hostOf(String name) {
		return this.living.stream()
			.filter((node) -> name.equals(node.name()))
			.map(Node::address)
			.findFirst()
			.orElseGet(this::nextHost);
	}

	boolean isSelective(Membership node) {
		return isTooSmall(node) || this.scenario.has(Setting.RESTRICTED);
	}

	private boolean isTooSmall(Membership node) {
		return node.options().maxMembers() < this.living.size();
	}

	MembershipOptions slowest() {
		return this.living.stream()
			.map((node) -> node.membership().options())
			.max(Comparator.comparing(MembershipOptions::protocolPeriod)
				.thenComparing(MembershipOptions::suspectTimeout))
			.orElseThrow();
	}

	SimulationError failure(String what) {
		log(what);
		return new SimulationError(what + "\n  replay: " + Swarm.replayCommand(this.scenario), null);
	}

	@Override
	public void close() {
		this.started.forEach(Membership::crash);
	}

}
