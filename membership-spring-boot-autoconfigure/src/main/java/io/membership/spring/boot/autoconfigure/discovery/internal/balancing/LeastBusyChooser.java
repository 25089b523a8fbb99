package io.membership.spring.boot.autoconfigure.discovery.internal.balancing;

import java.util.List;
import java.util.stream.IntStream;

import io.membership.packet.Hash64;
import io.membership.spring.boot.autoconfigure.discovery.internal.calls.InstanceLoad;
import io.membership.spring.boot.autoconfigure.discovery.internal.calls.InstanceLoadTracker;

/**
 * Chooses the less busy of two instances ("power of two choices"). The first instance
 * comes from the {@link WeightedTrafficSplit}, and the second is drawn at random by the
 * same shares.
 * <p>
 * An instance's expected delay is its response time, multiplied by its active calls plus
 * one. A call moves to the second instance only if the expected delay of the first is
 * more than twice as long. Instances that are about equally fast therefore keep the
 * shares that weights, warm-up and zones give them. Thread-safe.
 */
final class LeastBusyChooser {

	private static final double MIN_DELAY_RATIO = 2;

	/**
	 * A slow instance without active calls keeps one in this many of its calls. Otherwise
	 * its recovery would go unnoticed.
	 */
	private static final int SAMPLING_INTERVAL = 20;

	private final WeightedTrafficSplit split;

	private final InstanceLoadTracker tracker;

	private final InstanceLoad[] loads;

	private final long instancesWithAShare;

	LeastBusyChooser(List<WeightedInstance> candidates, WeightedTrafficSplit split, InstanceLoadTracker tracker) {
		this.split = split;
		this.tracker = tracker;
		this.loads = candidates.stream()
			.map((candidate) -> tracker.of(candidate.instance()))
			.toArray(InstanceLoad[]::new);
		this.instancesWithAShare = IntStream.range(0, this.loads.length).filter((i) -> split.share(i) > 0).count();
	}

	/**
	 * Returns the index of the instance that receives a call.
	 * @param first the index that the traffic split has chosen
	 * @param callNumber the sequence number of the call
	 */
	int choose(int first, long callNumber) {
		long random = Hash64.mix(callNumber);
		int second = this.split.alternativeIndex(first, random);
		long now = this.tracker.nanoTime();
		if (!isMuchBusier(first, second, now)) {
			return first;
		}
		boolean isSample = Math.floorMod(random, SAMPLING_INTERVAL) == 0 && this.loads[first].activeCalls(now) == 0;
		return isSample ? first : second;
	}

	private boolean isMuchBusier(int first, int second, long now) {
		// An instance that rejects or fails calls quickly is never busy, but must not
		// attract calls
		if (first == second || this.split.share(second) == 0
				|| this.loads[second].hasMoreErrorsThan(this.loads[first])) {
			return false;
		}
		double latencyRatio = this.loads[first].latencyMillis() / this.loads[second].latencyMillis();
		double queueRatio = queueLength(first, now) / queueLength(second, now);
		return (Double.isNaN(latencyRatio) ? queueRatio : queueRatio * latencyRatio) > MIN_DELAY_RATIO;
	}

	/**
	 * Returns the active calls plus one. An instance with twice the average share is
	 * expected to have twice as many active calls, so each of them counts half.
	 */
	private double queueLength(int index, long now) {
		return 1 + this.loads[index].activeCalls(now) / (this.split.share(index) * this.instancesWithAShare);
	}

	/** Returns the share of calls that each instance receives under the current load. */
	double[] currentShares() {
		long now = this.tracker.nanoTime();
		double[] shares = IntStream.range(0, this.loads.length).mapToDouble(this.split::share).toArray();
		for (int first = 0; first < shares.length; first++) {
			double movable = this.split.share(first)
					* ((this.loads[first].activeCalls(now) == 0) ? 1 - 1.0 / SAMPLING_INTERVAL : 1);
			for (int second = 0; second < shares.length && movable > 0; second++) {
				if (isMuchBusier(first, second, now)) {
					double moved = movable * this.split.alternativeProbability(first, second);
					shares[first] = Math.max(0, shares[first] - moved);
					shares[second] += moved;
				}
			}
		}
		return shares;
	}

	String describeLoad(int index) {
		return this.loads[index].describe(this.tracker.nanoTime());
	}

}
