package io.membership.spring.boot.test;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.membership.Membership;
import io.membership.Ownership;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.config.BeanPostProcessor;

/**
 * Lets a test stop the application from owning any job, and undo that. A member lists the
 * jobs that it can own, each with a weight, in an entry of its payload. This class
 * removes and restores that entry.
 * <p>
 * Jobs that a test method registers are forgotten after the method. Jobs that a lazily
 * created bean registers are kept, because the bean also outlives the method.
 * Thread-safe, because any thread may create a bean.
 */
final class JobOwnershipTestSwitch implements BeanPostProcessor {

	/**
	 * The format version, which is the first element of the payload entry. The ID and the
	 * weight of each job follow it.
	 */
	private static final Long VERSION = 1L;

	private final Membership application;

	/**
	 * The weight of each job that stays registered after the current test method, by job
	 * ID.
	 */
	private final Map<Object, Object> persistentWeights = new LinkedHashMap<>();

	/**
	 * The weight of each job that is registered now, by job ID. This includes jobs that
	 * last only for the current test method.
	 */
	private final Map<Object, Object> currentWeights = new LinkedHashMap<>();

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
	 * Ends the test method, and returns the payload entry with which the next test method
	 * starts.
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
