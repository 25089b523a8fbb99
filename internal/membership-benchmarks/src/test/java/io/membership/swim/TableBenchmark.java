package io.membership.swim;

import java.util.List;
import java.util.concurrent.TimeUnit;

import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

import io.membership.Evidence;
import io.membership.Evidence.Cause;
import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.message.ProbeData;
import io.membership.message.Rumor;

/**
 * Measures operations on the member table.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class TableBenchmark {

	@Param({ "10", "1000", "10000" })
	int members;

	private final QuietEnvironment environment = new QuietEnvironment();

	private final MemberStore store = new MemberStore();

	private MemberTable table;

	private Messenger messenger;

	private ProbeData data;

	private Rumor one;

	private Rumor other;

	@Setup
	public void fill() {
		MemberUri self = Crowd.uri(0);
		ProtocolFixture context = Unwired.context(this.environment, () -> MembershipOptions.REFERENCE, self);
		this.table = context.table();
		this.table.adopt(Crowd.rumor(0, 1), Evidence.own(Cause.STARTED));
		List<Rumor> all = Crowd.of(this.members);
		all.forEach((member) -> this.table.adopt(member, Evidence.own(Cause.STARTED)));
		all.forEach(this.store::put);
		this.messenger = context.newMessenger(context.newDissemination());
		this.data = ProbeData.of(self, Crowd.uri(1), this.environment.nowMicros());
		this.one = Crowd.rumor(1, 1);
		this.other = Crowd.rumor(1, 2);
	}

	/** Selects the rumors to piggyback on a full packet, and encodes the packet. */
	@Benchmark
	public byte[] fillAPing() {
		this.messenger.ping(Crowd.uri(1), this.data);
		return this.environment.lastSent();
	}

	/** Replaces a member twice, which updates the member list's digest each time. */
	@Benchmark
	public long updateTheDigestTwice() {
		this.store.put(this.other);
		this.store.put(this.one);
		return this.store.digest();
	}

	/**
	 * Computes the range digests that anti-entropy compares when two member lists differ.
	 */
	@Benchmark
	public List<Long> digestsOfRanges() {
		return this.table.told().digests(16);
	}

}
