package io.membership.test;

/** How the members of a {@link NodeScenario} are set up, where it is not the default. */
enum Setting {

	/** The options for several data centers. */
	WAN,

	/** The options for one host. */
	LOCAL,

	/** Every other member has no extensions. */
	HALF,

	/** Each member has some extensions. */
	SOME,

	/** All are encrypted, and authenticated. */
	GCM,

	/** All are encrypted as in the reference. */
	CBC,

	/** Members have names instead of addresses, which can lead elsewhere one day. */
	NAMED,

	/** All look for the others behind one name. */
	LOOKED_UP,

	/** The dead are forgotten soon. */
	FORGETFUL,

	/** There is hardly room for all who begin. */
	TIGHT,

	/** There is no room for all who begin. */
	CROWDED,

	/** Every third member restricts its view to some of the others. */
	RESTRICTED,

	/** Members watch each other by connections. */
	LIFELINES,

	/** Members publish events. */
	EVENTS,

	/** Members share work. */
	OWNERS,

	/** The first member is the only seed. */
	ONE_SEED,

	/** The mesh recovers after each trouble, and not only after the last. */
	ONE_BY_ONE,

	/** Up to four of the initial members share each address, on different ports. */
	SHARED_HOSTS,

	/**
	 * Every other member acts as a Tarantool node: it has no extensions and a suspect
	 * timeout of 20 s, also after a restart.
	 */
	TARANTOOL

}
