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
 * Withdraws the application under test as an ownership candidate, and restores it, by
 * editing the ownership entry of its payload. Jobs that a lazily created bean registers
 * outlive the test method, as the bean does. Thread-safe, because any thread may create a
 * bean.
 */
final class OwnershipCandidacySwitch implements BeanPostProcessor {

	/**
	 * The format version of the payload entry. An ID and a weight follow for each job.
	 */
	private static final Long VERSION = 1L;

	private final Membership application;

	/** The weights, by job ID, that carry over to the next test method. */
	private final Map<Object, Object> persistentWeights = new LinkedHashMap<>();

	/**
	 * The weights that carry over, plus those that the current test method has
	 * registered.
	 */
	private final Map<Object, Object> currentWeights = new LinkedHashMap<>();

	private boolean inTestMethod;

	private boolean withdrawn;

	OwnershipCandidacySwitch(Membership application) {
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

	/** Ends the test method, and returns the payload entry for the next one. */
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
