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
final class ApplicationWork implements BeanPostProcessor {

	/**
	 * The format version of the payload entry. An ID and a weight follow for each job.
	 */
	private static final Long VERSION = 1L;

	private final Membership application;

	/** The weights, by job ID, that carry over to the next test method. */
	private final Map<Object, Object> lasting = new LinkedHashMap<>();

	/**
	 * The weights that carry over, plus those that the current test method has
	 * registered.
	 */
	private final Map<Object, Object> all = new LinkedHashMap<>();

	private boolean isTesting;

	private boolean isTakenAway;

	ApplicationWork(Membership application) {
		this.application = application;
	}

	synchronized void begin() {
		this.isTesting = true;
		this.isTakenAway = false;
		this.lasting.clear();
		this.lasting.putAll(announced());
		this.all.clear();
		this.all.putAll(this.lasting);
	}

	@Override
	public synchronized Object postProcessAfterInitialization(Object bean, String beanName) {
		if (this.isTesting) {
			announced().forEach((work, weight) -> {
				if (this.all.putIfAbsent(work, weight) == null) {
					this.lasting.put(work, weight);
				}
			});
			if (this.isTakenAway) {
				takeAway();
			}
		}
		return bean;
	}

	synchronized void takeAway() {
		this.isTakenAway = true;
		this.all.putAll(announced());
		this.application.setPayload(Ownership.PAYLOAD_KEY, null);
	}

	synchronized void giveBack() {
		this.isTakenAway = false;
		this.all.putAll(announced());
		this.application.setPayload(Ownership.PAYLOAD_KEY, entry(this.all));
	}

	/** Ends the test method, and returns the payload entry for the next one. */
	synchronized @Nullable List<Object> end() {
		this.isTesting = false;
		return entry(this.lasting);
	}

	private Map<Object, Object> announced() {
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
		weights.forEach((work, weight) -> Collections.addAll(entry, work, weight));
		return weights.isEmpty() ? null : entry;
	}

}
