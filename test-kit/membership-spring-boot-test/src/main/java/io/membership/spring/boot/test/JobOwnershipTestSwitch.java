package io.membership.spring.boot.test;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.membership.Membership;
import io.membership.Ownership;
import io.membership.node.NodeEngine;
import io.membership.packet.Hash64;
import io.membership.spring.boot.autoconfigure.internal.NodeState;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.config.BeanPostProcessor;

/**
 * Lets a test switch off, and on again, the application's eligibility to own jobs.
 * <p>
 * A member lists the jobs that it may own in one entry of its payload. Each listed job
 * has a weight, which determines the member's share of that job's work. This class
 * removes and restores that payload entry.
 * <p>
 * This class also decides which jobs stay listed after a test method:
 * <ul>
 * <li>A job that the test method itself registered is removed.</li>
 * <li>A job that a lazy bean registered during the test method stays. Later test methods
 * reuse the bean, and the bean will not register the job again.</li>
 * </ul>
 * <p>
 * This class is a bean post-processor so that it can detect the jobs of lazy beans. It is
 * thread-safe, because any thread may create a bean.
 */
final class JobOwnershipTestSwitch implements BeanPostProcessor {

	/**
	 * The format version of the payload entry. The entry is a list of the form {@code
	 * [version, jobId, weight, jobId, weight, ...]}.
	 */
	private static final Long VERSION = 1L;

	/** Marks the library's own jobs, in which it takes part once, at their first use. */
	private static final String LIBRARY_PREFIX = "membership.";

	private final Membership application;

	/**
	 * Maps job IDs to weights, for the jobs that outlast the current test method. These
	 * jobs were registered before the method began, or by a lazy bean.
	 */
	private final Map<Object, Object> persistentWeights = new LinkedHashMap<>();

	/**
	 * Maps job IDs to weights, for all known jobs, including those that the current test
	 * method registered. {@link #restore()} rebuilds the payload entry from this map.
	 */
	private final Map<Object, Object> currentWeights = new LinkedHashMap<>();

	/** Whether the payload hid the weights when the current test method began. */
	private volatile boolean declinedWork;

	private boolean inTestMethod;

	private boolean withdrawn;

	JobOwnershipTestSwitch(Membership application) {
		this.application = application;
	}

	synchronized void beginTestMethod() {
		this.inTestMethod = true;
		this.withdrawn = false;
		this.persistentWeights.clear();
		this.persistentWeights.putAll(advertisedWeights());
		this.currentWeights.clear();
		this.currentWeights.putAll(this.persistentWeights);
		this.declinedWork = NodeState.declinesWork(this.application);
	}

	/**
	 * Undoes the test method's changes of weights. Restoring the payload entry is not
	 * enough. A node owns no keys while it lists less than the weight it wants, and it
	 * announces that weight again after a pause of its context.
	 */
	void restoreWeights() {
		for (String name : NodeEngine.of(this.application).workNames()) {
			Ownership job = this.application.ownership(name);
			if (persistentWeight(name) instanceof Number weight) {
				job.takePart(weight.intValue());
			}
			else if (!this.declinedWork && !name.startsWith(LIBRARY_PREFIX)) {
				if (NodeState.weight(this.application, name) > 1) {
					// A later takePart() would otherwise use the test's weight
					job.takePart(1);
				}
				job.withdraw();
			}
		}
	}

	private synchronized @Nullable Object persistentWeight(String name) {
		long jobId = Hash64.of(name) >>> Integer.SIZE;
		return this.persistentWeights.get(jobId);
	}

	@Override
	public synchronized Object postProcessAfterInitialization(Object bean, String beanName) {
		if (this.inTestMethod) {
			advertisedWeights().forEach((jobId, weight) -> {
				if (this.currentWeights.putIfAbsent(jobId, weight) == null) {
					this.persistentWeights.put(jobId, weight);
				}
			});
			if (this.withdrawn) {
				withdraw();
			}
		}
		return bean;
	}

	synchronized void withdraw() {
		this.withdrawn = true;
		this.currentWeights.putAll(advertisedWeights());
		this.application.setPayload(Ownership.PAYLOAD_KEY, null);
	}

	synchronized void restore() {
		this.withdrawn = false;
		this.currentWeights.putAll(advertisedWeights());
		this.application.setPayload(Ownership.PAYLOAD_KEY, entry(this.currentWeights));
	}

	/**
	 * Records that the test method has ended. Returns the payload entry for the next test
	 * method, or {@code null} if no job stays registered.
	 */
	synchronized @Nullable List<Object> endTestMethod() {
		this.inTestMethod = false;
		return entry(this.persistentWeights);
	}

	private Map<Object, Object> advertisedWeights() {
		Map<Object, Object> weights = new LinkedHashMap<>();
		if (this.application.myself().payload().get(Ownership.PAYLOAD_KEY) instanceof List<?> entry) {
			for (int i = 1; i + 1 < entry.size(); i += 2) {
				weights.put(entry.get(i), entry.get(i + 1));
			}
		}
		return weights;
	}

	private static @Nullable List<Object> entry(Map<Object, Object> weights) {
		List<Object> entry = new ArrayList<>(List.of(VERSION));
		weights.forEach((jobId, weight) -> Collections.addAll(entry, jobId, weight));
		return weights.isEmpty() ? null : entry;
	}

}
