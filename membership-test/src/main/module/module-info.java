/** Deterministic in-memory simulation of a cluster in virtual time, for tests. */
module io.membership.test {

	requires transitive io.membership.core;

	exports io.membership.test;

}
