package io.membership.message;

import java.util.ArrayList;
import java.util.List;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link SupplementInterner}.
 */
class SupplementInternerTests {

	private final SupplementInterner interner = new SupplementInterner();

	@Test
	void equalSupplementsShareOneInstance() {
		RumorSupplement first = this.interner.intern(withKeys(3, 7, 8));
		assertThat(this.interner.intern(withKeys(3, 7, 8))).isSameAs(first).isEqualTo(withKeys(3, 7, 8));
	}

	@Test
	void bootIdIsRemoved() {
		RumorSupplement first = this.interner.intern(RumorSupplement.ofSelf(3, 4));
		assertThat(this.interner.intern(RumorSupplement.ofSelf(3, 5))).isSameAs(first)
			.isEqualTo(RumorSupplement.ofSelf(3, RumorSupplement.UNKNOWN));
	}

	@Test
	void supplementWithOnlyABootIdBecomesNone() {
		assertThat(this.interner.intern(RumorSupplement.ofSelf(RumorSupplement.UNKNOWN, 4)))
			.isSameAs(RumorSupplement.NONE);
	}

	@Test
	void internedInstanceIsReturnedUnchanged() {
		RumorSupplement first = this.interner.intern(withKeys(3, 7, 8));
		assertThat(this.interner.intern(first)).isSameAs(first);
	}

	@Test
	void differentSupplementsAreNotShared() {
		this.interner.intern(withKeys(3, 7, 8));
		assertThat(this.interner.intern(withKeys(3, 8, 7))).isEqualTo(withKeys(3, 8, 7));
		assertThat(this.interner.intern(withKeys(2, 7, 8))).isEqualTo(withKeys(2, 7, 8));
	}

	/**
	 * The cache must have a size limit. Otherwise an attacker could fill the heap by
	 * sending many different key fingerprints.
	 */
	@Test
	void oldestInstanceIsEvicted() {
		RumorSupplement first = this.interner.intern(withKeys(3, 1));
		for (int key = 2; key <= 9; key++) {
			this.interner.intern(withKeys(3, key));
		}
		assertThat(this.interner.intern(withKeys(3, 1))).isNotSameAs(first);
	}

	private static RumorSupplement withKeys(int capabilities, Integer... keys) {
		return RumorSupplement.ofSelf(capabilities, RumorSupplement.UNKNOWN).withKeys(new ArrayList<>(List.of(keys)));
	}

}
