package io.membership.spring.boot.autoconfigure.node.internal;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

import io.membership.InvalidOptionException;
import io.membership.InvalidPayloadException;
import io.membership.Member;
import io.membership.Membership;
import io.membership.MembershipBuilder;
import io.membership.spring.boot.autoconfigure.internal.property.InvalidMembershipPropertyException;
import io.membership.support.manual.Manual;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the difference between the previous and the refreshed settings to a node.
 * Unchanged settings are not applied again, so changes that the application made at
 * runtime are preserved.
 * <p>
 * The application may also have overwritten a payload entry at runtime, for example with
 * the value "draining". The update leaves such an entry unchanged, even if its property
 * has changed.
 */
final class NodeSettingsUpdate {

	private static final Logger logger = LoggerFactory.getLogger(NodeSettingsUpdate.class);

	private final Membership membership;

	private final RefreshableSettings previous;

	private final RefreshableSettings updated;

	private final Map<String, @Nullable Object> payload = new LinkedHashMap<>();

	/**
	 * The payload keys that changed in the configuration but are skipped, because the
	 * application has overwritten them.
	 */
	private final Set<String> skippedKeys = new LinkedHashSet<>();

	NodeSettingsUpdate(Membership membership, RefreshableSettings previous, RefreshableSettings updated) {
		this.membership = membership;
		this.previous = previous;
		this.updated = updated;
		Set<String> keys = new LinkedHashSet<>(previous.payload().keySet());
		keys.addAll(updated.payload().keySet());
		keys.forEach(this::comparePayload);
	}

	private void comparePayload(String key) {
		String old = this.previous.payload().get(key);
		String changed = this.updated.payload().get(key);
		Object current = this.membership.myself().payload().get(key);
		if (Objects.equals(old, changed) || Objects.equals(current, changed)) {
			return;
		}
		if (Objects.equals(current, old)) {
			this.payload.put(key, changed);
		}
		else {
			this.skippedKeys.add(key);
		}
	}

	/**
	 * Applies the whole update, or nothing.
	 * @throws InvalidMembershipPropertyException if the resulting payload would not fit
	 * in a packet, or the node refuses the keys
	 */
	void apply() {
		List<Runnable> steps = new ArrayList<>();
		// The encryption comes first, because the node may refuse its keys
		if (encryptionChanged()) {
			steps.add(this::changeEncryption);
		}
		if (!this.payload.isEmpty()) {
			steps.add(this::changePayload);
		}
		if (optionsChanged()) {
			steps.add(this::changeOptions);
		}
		if (!steps.isEmpty()) {
			checkPayloadFits();
			applyInValidOrder(steps);
		}
		if (!this.updated.allowedMembers().equals(this.previous.allowedMembers())) {
			this.membership.setAllowedMembers(this.updated.allowedMembers());
			logger.info("The configuration refresh changed 'membership.allowed-members'. The list is now: {}",
					this.updated.allowedMembers());
		}
		if (!this.updated.allowedNetworks().equals(this.previous.allowedNetworks())) {
			this.membership.setAllowedNetworks(this.updated.allowedNetworks());
			logger.info("The configuration refresh changed 'membership.allowed-networks'. This node now accepts "
					+ "packets from: {}", this.updated.allowedNetworks());
		}
		if (!this.skippedKeys.isEmpty()) {
			logger.info("The configuration refresh did not update the keys {} in 'membership.payload', because "
					+ "values set by application code take precedence.", this.skippedKeys);
		}
	}

	private boolean optionsChanged() {
		return !this.updated.options().equals(this.previous.options());
	}

	private boolean encryptionChanged() {
		return !this.updated.encryption().equals(this.previous.encryption());
	}

	/**
	 * Checks that the payload fits in a packet, by building a node with the new settings.
	 * That node is never started.
	 */
	private void checkPayloadFits() {
		Member self = this.membership.myself();
		MembershipBuilder builder = Membership.builder().advertise(self.uri().host(), self.uri().port());
		builder.options(optionsChanged() ? this.updated.options() : this.membership.options());
		builder.encryption(encryptionChanged() ? this.updated.encryption() : this.membership.encryption());
		self.payload().forEach(builder::payload);
		this.payload.forEach(builder::payload);
		try {
			builder.build();
		}
		catch (InvalidPayloadException ex) {
			throw MembershipFactory.invalidPayload(ex);
		}
	}

	/**
	 * Applies the update steps (encryption, payload, options) in an order that the node
	 * accepts. The node rejects a step if the payload would no longer fit in a packet.
	 * This method then applies another step first, and retries the rejected step.
	 * <p>
	 * For example, an update enlarges both the payload and the packet size. The payload
	 * step fails, the options step raises the packet size, and the payload step then
	 * succeeds. All steps succeed eventually, because the caller has checked that the
	 * final payload fits.
	 */
	private static void applyInValidOrder(List<Runnable> steps) {
		while (!steps.isEmpty()) {
			IllegalArgumentException failure = applyNext(steps.iterator());
			if (failure != null) {
				throw failure;
			}
		}
	}

	/**
	 * Tries the steps in order until one succeeds, and removes that step. Returns {@code
	 * null} if a step succeeded. Otherwise, returns the exception of the last step.
	 */
	private static @Nullable IllegalArgumentException applyNext(Iterator<Runnable> steps) {
		IllegalArgumentException failure = null;
		while (steps.hasNext()) {
			try {
				steps.next().run();
				steps.remove();
				return null;
			}
			catch (InvalidPayloadException | InvalidOptionException ex) {
				failure = ex;
			}
		}
		return failure;
	}

	private void changePayload() {
		this.membership.setPayload(this.payload);
		logger.info(
				"The configuration refresh changed these keys in this node's metadata " + "('membership.payload'): {}",
				this.payload.keySet());
	}

	private void changeOptions() {
		this.membership.updateOptions((_) -> this.updated.options().toBuilder());
		logger.info("The configuration refresh changed the membership protocol options: {}", this.updated.options());
	}

	private void changeEncryption() {
		try {
			this.membership.setEncryption(this.updated.encryption());
		}
		catch (InvalidPayloadException | InvalidOptionException ex) {
			// Another step makes room for the encryption
			throw ex;
		}
		catch (IllegalArgumentException ex) {
			throw new InvalidMembershipPropertyException("membership.encryption.key", null, ex,
					Manual.see("security.md#create-a-key"));
		}
		logger.info("The configuration refresh changed the encryption of membership packets: {}",
				this.updated.encryption());
	}

}
