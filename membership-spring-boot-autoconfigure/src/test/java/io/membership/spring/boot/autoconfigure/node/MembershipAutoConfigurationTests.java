package io.membership.spring.boot.autoconfigure.node;

import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

import io.membership.EncryptionKey;
import io.membership.Member;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.Membership;
import io.membership.MembershipEvent;
import io.membership.MembershipExtension;
import io.membership.MembershipObserver;
import io.membership.MembershipOptions;
import io.membership.MembershipPreset;
import io.membership.ProbeResult;
import io.membership.SeedProvider;
import io.membership.diagnostics.MembershipState;
import io.membership.net.Platform;
import io.membership.node.NodeEngine;
import io.membership.spring.boot.autoconfigure.LoopbackCluster;
import io.membership.spring.boot.autoconfigure.MembershipConnectionDetails;
import io.membership.spring.boot.autoconfigure.MembershipOptionsCustomizer;
import io.membership.spring.boot.autoconfigure.MembershipPayloadCustomizer;
import io.membership.spring.boot.autoconfigure.UnstartedNodes;
import io.membership.spring.boot.autoconfigure.internal.LibraryBuild;
import io.membership.testsupport.LoopbackPlatform;
import jakarta.annotation.PostConstruct;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.boot.diagnostics.FailureAnalyzer;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.Lifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.annotation.Order;
import org.springframework.core.io.support.SpringFactoriesLoader;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

import static io.membership.spring.boot.autoconfigure.MockNodes.engineOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

/**
 * Tests for {@link MembershipAutoConfiguration}.
 */
@ExtendWith(OutputCaptureExtension.class)
class MembershipAutoConfigurationTests {

	private final ApplicationContextRunner contextRunner = new ApplicationContextRunner()
		.withBean(Platform.class, () -> LoopbackPlatform.INSTANCE)
		.withConfiguration(AutoConfigurations.of(MembershipAutoConfiguration.class))
		.withPropertyValues(LoopbackCluster.properties());

	@Test
	void startsANodeAndExposesItsPort() {
		this.contextRunner.run((context) -> {
			Membership membership = context.getBean(Membership.class);
			assertThat(NodeEngine.of(membership).state().running()).isTrue();
			assertThat(membership.myself().uri().host()).isEqualTo("127.0.0.1");
			int port = boundPort(membership);
			assertThat(port).isPositive();
			assertThat(membership.myself().uri().port()).isEqualTo(port);
			assertThat(context.getEnvironment().getProperty("local.membership.port", Integer.class)).isEqualTo(port);
		});
	}

	@Test
	void whenDisabledDoesNotStartEngine() {
		this.contextRunner.withPropertyValues("membership.enabled=false")
			.run((context) -> assertThat(libraryBeans(context)).isEmpty());
	}

	@Test
	void nodeIsNotALifecycleBean() {
		this.contextRunner
			.run((context) -> assertThat(context.getBean(Membership.class)).isNotInstanceOf(Lifecycle.class));
	}

	@Test
	void whenUserDefinesNodeUsesIt() {
		Membership membership = mock(Membership.class);
		given(engineOf(membership).state())
			.willReturn(new MembershipState(true, null, null, null, 0, 0, 0, false, 0, null));
		given(membership.myself()).willReturn(
				new Member(MemberUri.of("mine", 1), MemberStatus.ALIVE, 1, Map.of(), Instant.EPOCH, null, null, null));
		this.contextRunner.withBean("mine", Membership.class, () -> membership)
			.run((context) -> assertThat(context).hasSingleBean(Membership.class).hasBean("mine"));
	}

	@Test
	void applicationBeansKeepTheirNamesOnAClash() {
		this.contextRunner.withBean("membership", StringBuilder.class, () -> new StringBuilder("of a gym"))
			.withBean("membershipLifecycle", StringBuilder.class, () -> new StringBuilder("from trial to farewell"))
			.run((context) -> {
				assertThat(context).hasSingleBean(Membership.class).hasSingleBean(MembershipLifecycle.class);
				assertThat(context.getBean("membership")).hasToString("of a gym");
				assertThat(context.getBean("membershipLifecycle")).hasToString("from trial to farewell");
			});
	}

	@Test
	void beansAreNamedAfterTheirMethods() {
		this.contextRunner
			.run((context) -> assertThat(context.getBeanNamesForType(Membership.class)).containsExactly("membership"));
	}

	@Test
	void whenUserDefinesConnectionDetailsContactsTheirSeeds() {
		try (LoopbackCluster cluster = new LoopbackCluster()) {
			Membership peer = cluster.start();
			MembershipConnectionDetails details = () -> List.of(peer.myself().uri());
			this.contextRunner.withPropertyValues("membership.seeds=unused.invalid:1")
				.withBean(MembershipConnectionDetails.class, () -> details)
				.run((context) -> {
					assertThat(context).hasSingleBean(MembershipConnectionDetails.class);
					LoopbackCluster.awaitStatus(context.getBean(Membership.class), peer.myself().uri(),
							MemberStatus.ALIVE);
				});
		}
	}

	@Test
	void contactsSeeds() {
		try (LoopbackCluster cluster = new LoopbackCluster()) {
			Membership peer = cluster.start();
			this.contextRunner.withPropertyValues("membership.seeds=" + peer.myself().uri()).run((context) -> {
				Membership membership = context.getBean(Membership.class);
				LoopbackCluster.awaitStatus(membership, peer.myself().uri(), MemberStatus.ALIVE);
				LoopbackCluster.awaitStatus(peer, membership.myself().uri(), MemberStatus.ALIVE);
			});
		}
	}

	@Test
	void looksUpSeedsByName() {
		try (LoopbackCluster cluster = new LoopbackCluster()) {
			Membership peer = cluster.start();
			this.contextRunner
				.withPropertyValues("membership.seeds=unused.invalid:1, dns:///localhost:" + boundPort(peer))
				.run((context) -> LoopbackCluster.awaitStatus(context.getBean(Membership.class), peer.myself().uri(),
						MemberStatus.ALIVE));
		}
	}

	@Test
	void seedProvidersAreUsedInAdditionToConnectionDetails() {
		try (LoopbackCluster cluster = new LoopbackCluster()) {
			List<Membership> peers = List.of(cluster.start(), cluster.start(), cluster.start());
			List<MemberUri> uris = peers.stream().map((peer) -> peer.myself().uri()).toList();
			this.contextRunner.withPropertyValues("membership.seeds=" + uris.get(0))
				.withBean("first", SeedProvider.class, () -> () -> List.of(uris.get(1)))
				.withBean("second", SeedProvider.class, () -> () -> List.of(uris.get(2)))
				.run((context) -> uris.forEach((uri) -> LoopbackCluster.awaitStatus(context.getBean(Membership.class),
						uri, MemberStatus.ALIVE)));
		}
	}

	@Test
	void seedProviderMayDependOnTheNode() {
		try (LoopbackCluster cluster = new LoopbackCluster()) {
			MemberUri uri = cluster.start().myself().uri();
			this.contextRunner.withBean(MemberUri.class, () -> uri)
				.withBean(DependentSeedProvider.class)
				.run((context) -> LoopbackCluster.awaitStatus(context.getBean(Membership.class), uri,
						MemberStatus.ALIVE));
		}
	}

	@Test
	void failingSeedProviderIsCountedAndDoesNotStopTheNode() {
		CountingObserver observer = new CountingObserver();
		this.contextRunner.withBean(MembershipObserver.class, () -> observer).withBean(SeedProvider.class, () -> () -> {
			throw new IllegalStateException("on purpose");
		}).run((context) -> {
			Awaitility.await().until(() -> observer.seedErrors.get() > 0);
			assertThat(NodeEngine.of(context.getBean(Membership.class)).state().running()).isTrue();
		});
	}

	@Test
	void writesTheSnapshotFile(@TempDir Path directory) {
		Path file = directory.resolve("snapshot");
		this.contextRunner.withPropertyValues("membership.snapshot-file=" + file)
			.run((context) -> assertThat(context).hasSingleBean(Membership.class));
		assertThat(file).content().startsWith("membership-snapshot 1\nself 127.0.0.1:");
	}

	@Test
	void optionsComeFromPropertiesAndThenFromCustomizersInOrder() {
		this.contextRunner
			.withPropertyValues("membership.suspicion-enabled=false", "membership.indirect-probes=5",
					"membership.max-packet-size=1KB", "membership.ack-timeout=60ms", "membership.max-members=50",
					"membership.max-datagrams-per-source=0")
			.withUserConfiguration(OptionsCustomizers.class)
			.run((context) -> assertThat(context.getBean(Membership.class).options())
				.isEqualTo(new MembershipOptions(Duration.ofMillis(500), Duration.ofMillis(60), Duration.ofMillis(900),
						Duration.ofSeconds(1), false, 7, 1024, false, Duration.ofMillis(400), Duration.ofMillis(200),
						Duration.ofDays(1), 50, 0, MembershipOptions.ALL_EXTENSIONS, true)));
	}

	@Test
	void presetProvidesTheOptionsThatAreNotSet() {
		new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(MembershipAutoConfiguration.class))
			.withPropertyValues("membership.address=127.0.0.1", "membership.port=0", "membership.preset=wan",
					"membership.suspect-timeout=20s")
			.run((context) -> assertThat(context.getBean(Membership.class).options())
				.isEqualTo(MembershipPreset.WAN.options().toBuilder().suspectTimeout(Duration.ofSeconds(20)).build()));
	}

	@Test
	void presetDefaultsToLan() {
		new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(MembershipAutoConfiguration.class))
			.withPropertyValues("membership.address=127.0.0.1", "membership.port=0")
			.run((context) -> assertThat(context.getBean(Membership.class).options())
				.isEqualTo(MembershipPreset.LAN.options()));
	}

	@Test
	void lifelinesAreEnabledByDefault() {
		assertThat(optionsOf().lifelines()).isTrue();
		assertThat(optionsOf("membership.lifelines.enabled=false").lifelines()).isFalse();
	}

	@Test
	void allExtensionsAreOnUnlessTheyAreDisabled() {
		assertThat(optionsOf().extensions()).isEqualTo(MembershipOptions.ALL_EXTENSIONS);
		assertThat(optionsOf("membership.extensions.enabled=false").extensions()).isEmpty();
	}

	@ParameterizedTest
	@EnumSource
	void eachExtensionCanBeDisabled(MembershipExtension extension) {
		String name = extension.name().toLowerCase(Locale.ROOT).replace('_', '-');
		assertThat(optionsOf("membership.extensions." + name + "=false").extensions())
			.isEqualTo(EnumSet.complementOf(EnumSet.of(extension)));
	}

	@Test
	void payloadComesFromPropertiesAndFromCustomizers() {
		this.contextRunner.withPropertyValues("membership.payload.zone=a", "membership.payload.old=x")
			.withBean(MembershipPayloadCustomizer.class, () -> (payload) -> {
				payload.remove("old");
				payload.put("ports", List.of(80L, 443L));
				payload.put("build", Map.of("number", 17L));
			})
			.run((context) -> assertThat(context.getBean(Membership.class).myself().payload())
				.isEqualTo(Map.of("zone", "a", "ports", List.of(80L, 443L), "build", Map.of("number", 17L))));
	}

	@Test
	void configuredEntryIsReportedOnceIfAFeatureReplacesIt(CapturedOutput output) {
		MembershipPayloadCustomizer customizer = (payload) -> payload
			.putAll(Map.of("message-topics", List.of("mine"), "exclusive", List.of("unused"), "tags", List.of("a")));
		this.contextRunner.withPropertyValues("membership.payload.ownership=team-a", "membership.payload.stomp=on")
			.withBean(MembershipPayloadCustomizer.class, () -> customizer)
			.run((context) -> {
				Membership node = context.getBean(Membership.class);
				node.setPayload(Map.of("stomp", "off", "tags", List.of("b")));
				node.ownership("reminders").takePart();
				Awaitility.await().until(() -> output.getAll().contains("key=ownership"));
				node.setPayload("message-topics", List.of(1));
				Awaitility.await().until(() -> output.getAll().contains("key=message-topics"));
				assertThat(output).containsOnlyOnce("key=ownership")
					.doesNotContain("key=stomp", "key=exclusive", "key=tags");
			});
	}

	@Test
	void configuredEntryIsReportedIfAFeatureReplacesItBeforeTheNodeStarts(CapturedOutput output) {
		this.contextRunner.withPropertyValues("membership.payload.ownership=team-a")
			.withUserConfiguration(EarlyOwnership.class)
			.run((_) -> Awaitility.await().until(() -> output.getAll().contains("key=ownership")));
	}

	@Test
	void encryptionKeyEnablesEncryption() {
		try (LoopbackCluster cluster = new LoopbackCluster()) {
			Membership peer = cluster.start(LoopbackCluster.builder().encryptionKey(LoopbackCluster.KEY));
			this.contextRunner
				.withPropertyValues("membership.encryption.key=" + LoopbackCluster.KEY,
						"membership.seeds=" + peer.myself().uri())
				.run((context) -> {
					Membership membership = context.getBean(Membership.class);
					assertThat(membership.isEncrypted()).isTrue();
					LoopbackCluster.awaitStatus(membership, peer.myself().uri(), MemberStatus.ALIVE);
				});
		}
	}

	@Test
	void unlistedMemberIsRemovedWhenItDies() {
		try (LoopbackCluster cluster = new LoopbackCluster()) {
			Membership peer = cluster.start();
			MemberUri uri = peer.myself().uri();
			this.contextRunner
				.withPropertyValues("membership.seeds=" + uri, "membership.allowed-members=allowed.invalid:3301")
				.run((context) -> {
					Membership membership = context.getBean(Membership.class);
					LoopbackCluster.awaitStatus(membership, uri, MemberStatus.ALIVE);
					peer.crash();
					Awaitility.await().until(() -> membership.member(uri).isEmpty());
				});
		}
	}

	@Test
	void advertisedHostAndPortMayDifferFromTheBoundAddress() {
		this.contextRunner.withPropertyValues("membership.advertise.host=[::1]", "membership.advertise.port=9")
			.run((context) -> {
				Membership membership = context.getBean(Membership.class);
				assertThat(membership.myself().uri()).hasToString("[::1]:9");
				assertThat(context.getEnvironment().getProperty("local.membership.port", Integer.class))
					.isEqualTo(boundPort(membership));
			});
	}

	@Test
	void advertisesTheAddressOfAnInterface() {
		this.contextRunner.withPropertyValues("membership.advertise.interface=" + loopbackInterface())
			.run((context) -> assertThat(context.getBean(Membership.class).myself().uri().host())
				.isEqualTo("127.0.0.1"));
	}

	@Test
	void advertisesTheAddressInANetwork() {
		this.contextRunner
			.withPropertyValues("membership.advertise.network=127.0.0.0/8", "membership.advertise.host=",
					"membership.advertise.interface=${NO_SUCH_VARIABLE:}")
			.run((context) -> assertThat(context.getBean(Membership.class).myself().uri().host())
				.isEqualTo("127.0.0.1"));
	}

	@ParameterizedTest
	@CsvSource({ "10.1.2.3, 10.1.2.3", "fd00::5, [fd00::5]", "[fd00::5], [fd00::5]" })
	void advertisesTheAddressOfAPod(String podIp, String host) {
		try (Membership node = UnstartedNodes.create("POD_IP=" + podIp, "membership.advertise.host=${POD_IP}")) {
			assertThat(node.myself().uri().host()).isEqualTo(host);
		}
	}

	private static String loopbackInterface() {
		try {
			return NetworkInterface.getByInetAddress(InetAddress.getLoopbackAddress()).getName();
		}
		catch (SocketException ex) {
			throw new AssertionError(ex);
		}
	}

	@Test
	void blankAddressBindsAllAddresses() {
		this.contextRunner
			.withPropertyValues("membership.address=", "membership.advertise.host=127.0.0.1",
					"membership.encryption.key=" + LoopbackCluster.KEY)
			.run((context) -> assertThat(
					Objects.requireNonNull(NodeEngine.of(context.getBean(Membership.class)).state().boundAddress())
						.getAddress()
						.isAnyLocalAddress())
				.isTrue());
	}

	@Test
	void allObserversAreNotified() {
		MembershipObserver first = new CountingObserver();
		MembershipObserver second = new CountingObserver();
		this.contextRunner.withBean("first", MembershipObserver.class, () -> first)
			.withBean("second", MembershipObserver.class, () -> second)
			.run((_) -> assertThat(List.of(first, second)).allSatisfy((observer) -> {
				List<MemberStatus> statuses = ((CountingObserver) observer).statuses;
				assertThat(statuses).containsExactly(MemberStatus.ALIVE);
			}));
	}

	@Test
	void callsBeforeStartupTakeEffectAtStartup() {
		try (LoopbackCluster cluster = new LoopbackCluster()) {
			Membership peer = cluster.start();
			this.contextRunner.withBean(MemberUri.class, () -> peer.myself().uri())
				.withBean(BeanThatUsesTheNodeBeforeStartup.class)
				.run((context) -> {
					BeanThatUsesTheNodeBeforeStartup user = context.getBean(BeanThatUsesTheNodeBeforeStartup.class);
					Membership membership = context.getBean(Membership.class);
					assertThat(user.membersBeforeStartup).hasSize(1);
					assertThat(user.probeBeforeStartup).isInstanceOf(ProbeResult.NotSent.class);
					LoopbackCluster.awaitStatus(peer, membership.myself().uri(), MemberStatus.ALIVE);
					assertThat(peer.member(membership.myself().uri()).orElseThrow().payload()).containsEntry("early",
							true);
					LoopbackCluster.awaitStatus(membership, peer.myself().uri(), MemberStatus.ALIVE);
					Awaitility.await()
						.untilAsserted(() -> assertThat(user.events.stream().map((event) -> event.member().uri()))
							.contains(membership.myself().uri(), peer.myself().uri()));
				});
		}
	}

	@Test
	void logsOneLineAtStartup(CapturedOutput output) {
		this.contextRunner.withPropertyValues("membership.seeds=seed.invalid:3301").run((context) -> {
			int port = boundPort(context.getBean(Membership.class));
			assertThat(output.getOut().lines().filter((line) -> line.contains("MembershipLifecycle"))).singleElement()
				.asString()
				.contains("INFO", "Membership node started", "version=" + LibraryBuild.VERSION,
						"commit=" + LibraryBuild.COMMIT, "bound=127.0.0.1:" + port, "advertised=127.0.0.1:" + port,
						"resolved=[127.0.0.1]", "seeds=[seed.invalid:3301]", "cipher=none");
		});
	}

	@Test
	void startupLineNamesTheSourcesOfSeeds(CapturedOutput output) {
		this.contextRunner.withBean("registry", SeedProvider.class, () -> List::of)
			.withBean("membership.jdbcSeedProvider", SeedProvider.class, () -> List::of)
			.run((_) -> assertThat(output).contains("seeds=[(bean registry), (database)]"));
	}

	@Test
	void startupLineListsTheAddressesOfTheAdvertisedHost(CapturedOutput output) {
		this.contextRunner.withPropertyValues("membership.advertise.host=localhost")
			.run((_) -> assertThat(output).containsPattern("advertised=localhost:\\d+ resolved=\\[.*127.0.0.1"));
	}

	@Test
	void whenAdvertisedHostIsNotLocalWarns(CapturedOutput output) {
		this.contextRunner.withPropertyValues("membership.advertise.host=192.0.2.1")
			.run((_) -> assertThat(output.getOut()
				.lines()
				.filter((line) -> line.contains("WARN") && !line.contains("cannot send packets"))).singleElement()
				.asString()
				.contains("192.0.2.1 does not resolve to an address of this machine", "forwards UDP port",
						"'membership.advertise.host'"));
	}

	@Test
	void startupLineNamesTheCipherButNotTheKey(CapturedOutput output) {
		this.contextRunner.withPropertyValues("membership.encryption.key=" + LoopbackCluster.KEY)
			.run((_) -> assertThat(output).contains("cipher=aes-256-gcm")
				.doesNotContain(LoopbackCluster.KEY.substring(EncryptionKey.BASE64.length())));
	}

	@Test
	void whenUnencryptedBeyondLoopbackWarns(CapturedOutput output) {
		this.contextRunner
			.withPropertyValues("membership.address=0.0.0.0", "membership.advertise.host=127.0.0.1",
					"membership.encryption.cipher=none")
			.run((_) -> assertThat(output.getOut().lines().filter((line) -> line.contains("WARN"))).singleElement()
				.asString()
				.contains("membership.encryption.key"));
	}

	@Test
	void whenEncryptedBeyondLoopbackDoesNotWarn(CapturedOutput output) {
		this.contextRunner
			.withPropertyValues("membership.address=0.0.0.0", "membership.advertise.host=127.0.0.1",
					"membership.encryption.key=" + LoopbackCluster.KEY)
			.run((_) -> assertThat(output).doesNotContain("WARN"));
	}

	@Test
	void whenTarantoolCipherIsUsedWithoutExtensionsWarns(CapturedOutput output) {
		ApplicationContextRunner tarantool = this.contextRunner.withPropertyValues(
				"membership.encryption.cipher=aes-256-cbc", "membership.encryption.key=a-long-cluster-cookie");
		tarantool.run((_) -> assertThat(output).doesNotContain("Cartridge failover"));
		tarantool.withPropertyValues("membership.extensions.enabled=false")
			.run((_) -> assertThat(output).containsOnlyOnce("Cartridge failover"));
	}

	@Test
	void everyAutoConfigurationIsRegistered() throws IOException {
		assertThat(ImportCandidates.load(AutoConfiguration.class, getClass().getClassLoader()).getCandidates())
			.filteredOn((name) -> name.startsWith("io.membership."))
			.isSorted()
			.containsExactlyInAnyOrderElementsOf(compiledAutoConfigurations())
			.allSatisfy((name) -> assertThat(Class.forName(name)).isFinal());
		assertThat(SpringFactoriesLoader.forDefaultResourceLocation()
			.load(FailureAnalyzer.class, SpringFactoriesLoader.FailureHandler.handleMessage((_, _) -> {
			}))).filteredOn((analyzer) -> analyzer.getClass().getName().startsWith("io.membership.")).hasSize(7);
	}

	private static List<String> compiledAutoConfigurations() throws IOException {
		Path classes = Path.of("target", "classes");
		try (Stream<Path> files = Files.walk(classes)) {
			return files.map((file) -> classes.relativize(file).toString().replace(File.separatorChar, '/'))
				.filter((name) -> name.endsWith("AutoConfiguration.class"))
				.map((name) -> ClassUtils.convertResourcePathToClassName(StringUtils.stripFilenameExtension(name)))
				.toList();
		}
	}

	private static MembershipOptions optionsOf(String... properties) {
		try (Membership node = UnstartedNodes.create(properties)) {
			return node.options();
		}
	}

	private static int boundPort(Membership membership) {
		return Objects.requireNonNull(NodeEngine.of(membership).state().boundAddress()).getPort();
	}

	private static List<String> libraryBeans(AssertableApplicationContext context) {
		return List.of(context.getBeanDefinitionNames())
			.stream()
			.filter((name) -> String.valueOf(context.getType(name)).contains("io.membership."))
			.toList();
	}

	@Configuration(proxyBeanMethods = false)
	static class OptionsCustomizers {

		@Bean
		@Order(2)
		MembershipOptionsCustomizer second() {
			return (options) -> options.indirectProbes(7);
		}

		@Bean
		@Order(1)
		MembershipOptionsCustomizer first() {
			return (options) -> options.indirectProbes(6).antiEntropyPeriod(Duration.ofMillis(900));
		}

	}

	static class BeanThatUsesTheNodeBeforeStartup {

		private final Membership membership;

		private final MemberUri peer;

		private final List<MembershipEvent> events = new CopyOnWriteArrayList<>();

		private Map<MemberUri, Member> membersBeforeStartup = Map.of();

		private ProbeResult probeBeforeStartup;

		BeanThatUsesTheNodeBeforeStartup(Membership membership, MemberUri peer) {
			this.membership = membership;
			this.peer = peer;
		}

		@PostConstruct
		void use() {
			this.membersBeforeStartup = this.membership.members();
			this.probeBeforeStartup = this.membership.probeUri(this.peer).join();
			this.membership.setPayload("early", true);
			this.membership.addMember(this.peer);
			this.membership.subscribe(this.events::add);
		}

	}

	static class DependentSeedProvider implements SeedProvider {

		private final Membership membership;

		private final MemberUri seed;

		DependentSeedProvider(Membership membership, MemberUri seed) {
			this.membership = membership;
			this.seed = seed;
		}

		@Override
		public Collection<MemberUri> seeds() {
			return NodeEngine.of(this.membership).state().running() ? List.of(this.seed) : List.of();
		}

	}

	static class CountingObserver implements MembershipObserver {

		private final List<MemberStatus> statuses = new CopyOnWriteArrayList<>();

		private final AtomicInteger seedErrors = new AtomicInteger();

		@Override
		public void statusChanged(MemberStatus from, MemberStatus to) {
			this.statuses.add(to);
		}

		@Override
		public void seedsFailed() {
			this.seedErrors.incrementAndGet();
		}

	}

	static class EarlyOwnership {

		EarlyOwnership(Membership node) {
			node.ownership("reminders").takePart();
		}

	}

}
