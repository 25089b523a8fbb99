package io.membership.spring.boot.autoconfigure.discovery.internal.metadata;

import java.util.List;

import io.membership.Member;
import io.membership.Membership;

/**
 * The payload entry in which an instance says whether its health group is up. It lists
 * the format version and a boolean, so both states have the same size.
 */
public final class HealthEntry {

	private static final String PAYLOAD_KEY = "discovery-health";

	private static final Long VERSION = 1L;

	private HealthEntry() {
	}

	public static boolean isDown(Member member) {
		return member.payload().get(PAYLOAD_KEY) instanceof List<?> entry && entry.size() == 2
				&& VERSION.equals(entry.get(0)) && Boolean.FALSE.equals(entry.get(1));
	}

	public static void publish(Membership node, boolean isUp) {
		node.setPayload(PAYLOAD_KEY, List.of(VERSION, isUp));
	}

}
