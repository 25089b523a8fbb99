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
 * The work in which the application takes part, which a test takes away and gives back.
 * Work that comes with a bean outlives the test method, as the bean does. Thread-safe:
 * any thread may create a bean.
 */
final class ApplicationWork implements BeanPostProcessor {

	/** Of the payload's entry, in which an id and a weight follow for each work. */
	private static final Long VERSION = 1L;

	private final Membership application;

	/** Weights by id, with which the next test method begins. */
	private final Map<Object, Object> lasting = new LinkedHashMap<>();

	/** Those, and what the test method itself took part in. */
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

	/** Returns the entry of the payload for the next test method. */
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
