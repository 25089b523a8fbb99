package io.membership.spring.boot.autoconfigure.exclusive.internal.lease;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.membership.Evidence;
import io.membership.Member;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.Membership;
import io.membership.net.Platform;
import io.membership.spring.boot.autoconfigure.MockNodes;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.ExclusiveTablesSnapshot;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.ExclusiveTablesSnapshot.SessionProfile;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.ExclusiveTablesSnapshot.SessionRow;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.SessionEndReason;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static io.membership.spring.boot.autoconfigure.MockNodes.engineOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.anyInt;
import static org.mockito.ArgumentMatchers.anyString;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.RETURNS_DEEP_STUBS;
import static org.mockito.Mockito.mock;

/** Tests what {@link ClusterFailoverHints} concludes from a loopback URI. */
class ClusterFailoverHintsTests {

	private static final String URI = "127.0.0.1:3301";

	private static final String LOCK = "payouts";

	private static final long NOW = 100_000;

	@TempDir
	private Path directory;

	private long lastId;

	@ParameterizedTest
	@ValueSource(strings = { URI, "127.0.1.1:3301", "[::1]:3301", "localhost:3301", "localhost.localdomain:3301" })
	void loopbackUriOnAnUnknownMachineShowsNoRestart(String uri) {
		assertThat(endReason(new Instance(uri, this.directory), new Instance(uri, this.directory)))
			.isEqualTo(SessionEndReason.SILENT);
	}

	@ParameterizedTest
	@ValueSource(strings = { "10.0.0.1:3301", "app1:3301" })
	void otherUriShowsARestartWithoutAMarker(String uri) {
		Instance older = new Instance(uri, Path.of("/proc"));
		assertThat(older.profile().offeredLocks()).containsExactly(LOCK);
		assertThat(endReason(older, new Instance(uri, this.directory))).isEqualTo(SessionEndReason.RESTARTED);
	}

	@ParameterizedTest
	@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Symbolic links need privileges")
	@CsvSource({ "boot, net:1, app, RESTARTED", "other, net:1, app, SILENT", "boot, net:2, app, SILENT",
			"boot, net:1, clone, SILENT" })
	void loopbackUriShowsARestartOnlyInTheSameNetworkOfTheSameMachine(String boot, String network, String hostName,
			SessionEndReason expected) throws IOException {
		assertThat(endReason(new Instance(URI, proc("boot", "net:1", "app")),
				new Instance(URI, proc(boot, network, hostName))))
			.isEqualTo(expected);
	}

	@Test
	@EnabledOnOs(OS.LINUX)
	void restartOnThisMachineIsRecognized() {
		assertThat(endReason(new Instance(URI, Path.of("/proc")), new Instance(URI, Path.of("/proc"))))
			.isEqualTo(SessionEndReason.RESTARTED);
	}

	@Test
	void sessionWithoutTheMarkerIsNotReplacedAndReplacesNone() {
		Instance marked = new Instance(URI, Path.of("/proc"));
		Instance unmarked = new Instance(URI, this.directory);
		assertThat(endReason(marked, unmarked)).isEqualTo(SessionEndReason.SILENT);
		assertThat(endReason(unmarked, marked)).isEqualTo(SessionEndReason.SILENT);
	}

	@Test
	void processThatHasNotBoundItsPortReplacesNone() {
		Instance starting = new Instance(URI, Path.of("/proc"));
		given(engineOf(starting.node).state().running()).willReturn(false);
		assertThat(endReason(new Instance(URI, Path.of("/proc")), starting)).isEqualTo(SessionEndReason.SILENT);
	}

	@Test
	void processOfAnotherMachineDoesNotTakeTheRankOfTheMemberWithItsUri() {
		Instance self = new Instance("127.0.0.1:3302", this.directory);
		Instance neighbor = new Instance(URI, this.directory);
		Instance remote = new Instance(URI, this.directory);
		given(self.node.member(URI)).willReturn(Optional.of(neighbor.member));
		given(self.node.ownership(anyString()).owners(anyString(), anyInt()))
			.willReturn(List.of(neighbor.member.uri(), self.member.uri()));

		assertThat(
				self.hints.candidates(LOCK, snapshot(remote.session(0), self.session(0), neighbor.session(0)), self.id))
			.extracting(SessionRow::id)
			.containsExactly(neighbor.id, self.id, remote.id);
	}

	@Test
	@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Symbolic links need privileges")
	void nameOfAProcessWithoutANodeShowsItsHostAndFitsItsColumn() throws IOException {
		assertThat(nameOn("laptop\n")).matches("process-[0-9a-f-]{36}@laptop").isNotEqualTo(nameOn("laptop\n"));
		assertThat(nameOn("x".repeat(255))).hasSizeLessThanOrEqualTo(259);
	}

	@Test
	@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Symbolic links need privileges")
	void nameOfALoopbackUriShowsItsHostAndFitsItsColumn() throws IOException {
		assertThat(new Instance(URI, proc("boot", "net:1", "app1\n")).profile())
			.extracting(SessionProfile::uri, SessionProfile::name)
			.containsExactly(URI, URI + "@app1");
		assertThat(new Instance("10.0.0.1:3301", this.directory).profile().name()).isEqualTo("10.0.0.1:3301");
		assertThat(new Instance(URI, proc("boot", "net:1", "x".repeat(255))).profile().name())
			.hasSizeLessThanOrEqualTo(259);
	}

	@Test
	void hostIsNamedByItsAddressIfItsNameWouldNeedALookup() {
		assertThat(new Instance(URI, this.directory).profile().name())
			.isEqualTo(URI + "@" + Platform.REAL.ownHost().orElse("unknown-host"));
	}

	@Test
	@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Symbolic links need privileges")
	void statusOmitsThisHostOnlyWhileNoOtherHasALoopbackSession() throws IOException {
		SessionRow own = new Instance(URI, proc("boot", "net:1", "app1")).session(0);
		SessionRow remote = new Instance(URI, proc("other", "net:1", "app2")).session(0);

		InstanceNames alone = new InstanceNames(snapshot(own), own.id());
		assertThat(alone.show(own)).isEqualTo(URI);
		assertThat(alone.show(remote)).isEqualTo(URI + "@app2");
		assertThat(alone.show(nameOn("app1"))).endsWith("@app1");
		assertThat(new InstanceNames(snapshot(own, remote), own.id()).show(own)).isEqualTo(URI + "@app1");
	}

	@Test
	void memberWhoseHostLooksLikeSuchANameIsInsideTheCluster() {
		assertThat(ClusterFailoverHints.isOutsideCluster(new Instance("process-1:3301", this.directory).session(0)))
			.isFalse();
	}

	private String nameOn(String host) throws IOException {
		return new ClusterFailoverHints(null, proc("boot", "net:1", host)).profile(Set.of(), Set.of(), null).uri();
	}

	private static SessionEndReason endReason(Instance paused, Instance other) {
		SessionRow late = paused.session(7000);
		return other.hints.endReason(late, snapshot(late, other.session(0)));
	}

	private static ExclusiveTablesSnapshot snapshot(SessionRow... sessions) {
		return new ExclusiveTablesSnapshot(NOW,
				Stream.of(sessions).collect(Collectors.toMap(SessionRow::id, (session) -> session)), Map.of(), Map.of(),
				Map.of(), List.of(), Set.of());
	}

	private Path proc(String boot, String network, String hostName) throws IOException {
		Path proc = Files.createTempDirectory(this.directory, "proc");
		Files.writeString(Files.createDirectories(proc.resolve("sys/kernel/random")).resolve("boot_id"), boot);
		Files.writeString(proc.resolve("sys/kernel/hostname"), hostName);
		Files.createSymbolicLink(Files.createDirectories(proc.resolve("self/ns")).resolve("net"), Path.of(network));
		return proc;
	}

	private final class Instance {

		final long id = ++ClusterFailoverHintsTests.this.lastId;

		final Membership node = MockNodes.withEngine(mock(Membership.class, RETURNS_DEEP_STUBS));

		final Member member;

		final ClusterFailoverHints hints;

		Instance(String uri, Path proc) {
			this.member = new Member(MemberUri.parse(uri), MemberStatus.ALIVE, 1, Map.of(), Instant.EPOCH, null, null,
					Evidence.own(Evidence.Cause.STARTED), this.id);
			given(engineOf(this.node).state().running()).willReturn(true);
			given(this.node.myself()).willReturn(this.member);
			given(this.node.member(anyString())).willReturn(Optional.empty());
			given(this.node.member(uri)).willReturn(Optional.of(this.member));
			this.hints = new ClusterFailoverHints(this.node, proc);
		}

		SessionProfile profile() {
			return this.hints.profile(Set.of(LOCK), Set.of(), null);
		}

		SessionRow session(long age) {
			return new SessionRow(this.id, profile(), NOW - age, null, Map.of());
		}

	}

}
