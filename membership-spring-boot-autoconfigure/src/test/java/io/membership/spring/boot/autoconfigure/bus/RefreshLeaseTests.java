package io.membership.spring.boot.autoconfigure.bus;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link RefreshLease}.
 */
class RefreshLeaseTests {

	private static final long DURATION = RefreshLease.DURATION.toNanos();

	private final RefreshLease lease = new RefreshLease();

	@Test
	void onlyOneTokenHoldsTheLeaseUntilItIsReleased() {
		assertThat(this.lease.tryAcquire("a", 0)).isTrue();
		assertThat(this.lease.tryAcquire("a", 1)).as("a repeated request").isTrue();
		this.lease.release("other");
		assertThat(this.lease.tryAcquire("b", 2)).isFalse();
		this.lease.release("a");
		assertThat(this.lease.tryAcquire("b", 3)).isTrue();
	}

	@Test
	void leaseExpiresUnlessItIsRenewed() {
		this.lease.tryAcquire("a", 0);
		this.lease.renew("a", DURATION - 1);
		assertThat(this.lease.tryAcquire("b", DURATION)).isFalse();
		assertThat(this.lease.tryAcquire("b", 2 * DURATION)).isTrue();
	}

	@Test
	void lateRenewalOfAReleasedTokenIsIgnored() {
		this.lease.release("a");
		this.lease.renew("a", 0);
		assertThat(this.lease.tryAcquire("b", 1)).isTrue();
	}

}
