package io.membership.message;

import java.util.ArrayList;
import java.util.List;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link SharedSupplements}.
 */
class SharedSupplementsTests {

	private final SharedSupplements supplements = new SharedSupplements();

	@Test
	void equalSupplementsShareOneInstance() {
		Supplement first = this.supplements.share(withKeys(3, 7, 8));
		assertThat(this.supplements.share(withKeys(3, 7, 8))).isSameAs(first).isEqualTo(withKeys(3, 7, 8));
	}

	@Test
	void bootIdIsRemoved() {
		Supplement first = this.supplements.share(Supplement.ofSelf(3, 4));
		assertThat(this.supplements.share(Supplement.ofSelf(3, 5))).isSameAs(first)
			.isEqualTo(Supplement.ofSelf(3, Supplement.UNKNOWN));
	}

	@Test
	void supplementWithOnlyABootIdBecomesNone() {
		assertThat(this.supplements.share(Supplement.ofSelf(Supplement.UNKNOWN, 4))).isSameAs(Supplement.NONE);
	}

	@Test
	void internedInstanceIsReturnedUnchanged() {
		Supplement first = this.supplements.share(withKeys(3, 7, 8));
		assertThat(this.supplements.share(first)).isSameAs(first);
	}

	@Test
	void differentSupplementsAreNotShared() {
		this.supplements.share(withKeys(3, 7, 8));
		assertThat(this.supplements.share(withKeys(3, 8, 7))).isEqualTo(withKeys(3, 8, 7));
		assertThat(this.supplements.share(withKeys(2, 7, 8))).isEqualTo(withKeys(2, 7, 8));
	}

	/** Forged capabilities or keys must not exhaust memory. */
	@Test
	void oldestInstanceIsEvicted() {
		Supplement first = this.supplements.share(withKeys(3, 1));
		for (int key = 2; key <= 9; key++) {
			this.supplements.share(withKeys(3, key));
		}
		assertThat(this.supplements.share(withKeys(3, 1))).isNotSameAs(first);
	}

	private static Supplement withKeys(int abilities, Integer... keys) {
		return Supplement.ofSelf(abilities, Supplement.UNKNOWN).withKeys(new ArrayList<>(List.of(keys)));
	}

}
