package io.membership.spring.boot.autoconfigure.internal;

import java.time.Duration;
import java.util.function.BiConsumer;
import java.util.function.Function;

import io.membership.MembershipOptions;
import io.membership.spring.boot.autoconfigure.MembershipProtocolProperties;
import org.jspecify.annotations.Nullable;

/**
 * The options of the protocol that are durations.
 */
@SuppressWarnings("ImmutableEnumChecker") // references to methods have no state
public enum TimeProperty {

	PROTOCOL_PERIOD("protocol-period", MembershipProtocolProperties::getProtocolPeriod,
			MembershipOptions.Builder::protocolPeriod, MembershipOptions::protocolPeriod),

	ACK_TIMEOUT("ack-timeout", MembershipProtocolProperties::getAckTimeout, MembershipOptions.Builder::ackTimeout,
			MembershipOptions::ackTimeout),

	ANTI_ENTROPY_PERIOD("anti-entropy-period", MembershipProtocolProperties::getAntiEntropyPeriod,
			MembershipOptions.Builder::antiEntropyPeriod, MembershipOptions::antiEntropyPeriod),

	SUSPECT_TIMEOUT("suspect-timeout", MembershipProtocolProperties::getSuspectTimeout,
			MembershipOptions.Builder::suspectTimeout, MembershipOptions::suspectTimeout),

	REFUSED_TIMEOUT("refused-timeout", MembershipProtocolProperties::getRefusedTimeout,
			MembershipOptions.Builder::refusedTimeout, MembershipOptions::refusedTimeout),

	GOSSIP_PERIOD("gossip-period", MembershipProtocolProperties::getGossipPeriod,
			MembershipOptions.Builder::gossipPeriod, MembershipOptions::gossipPeriod),

	FORGET_AFTER("forget-after", MembershipProtocolProperties::getForgetAfter, MembershipOptions.Builder::forgetAfter,
			MembershipOptions::forgetAfter);

	/**
	 * Below the default by more than this, a number was rather meant in seconds than in
	 * milliseconds: the root of what lies between the two.
	 */
	private static final int FAR = 32;

	private final String property;

	private final Function<MembershipProtocolProperties, @Nullable Duration> getter;

	private final BiConsumer<MembershipOptions.Builder, Duration> setter;

	private final Function<MembershipOptions, Duration> option;

	TimeProperty(String name, Function<MembershipProtocolProperties, @Nullable Duration> getter,
			BiConsumer<MembershipOptions.Builder, Duration> setter, Function<MembershipOptions, Duration> option) {
		this.property = PropertyNames.PREFIX + "." + name;
		this.getter = getter;
		this.setter = setter;
		this.option = option;
	}

	/** Returns the name of the property. */
	public String property() {
		return this.property;
	}

	/** Returns what the property says, if it is set. */
	public @Nullable Duration value(MembershipProtocolProperties properties) {
		return this.getter.apply(properties);
	}

	/** Sets the option if the property is set. */
	public void apply(MembershipProtocolProperties properties, MembershipOptions.Builder options) {
		Duration value = value(properties);
		if (value != null) {
			this.setter.accept(options, value);
		}
	}

	/** Makes the option what it is without the property. */
	public void reset(MembershipProtocolProperties properties, MembershipOptions.Builder options) {
		this.setter.accept(options, usual(properties));
	}

	/**
	 * Tells whether the property is set to so little that its unit is hardly the meant
	 * one.
	 */
	boolean isImplausible(MembershipProtocolProperties properties) {
		Duration value = value(properties);
		return value != null && value.multipliedBy(FAR).compareTo(usual(properties)) < 0;
	}

	private Duration usual(MembershipProtocolProperties properties) {
		return this.option.apply(properties.getPreset().options());
	}

}
