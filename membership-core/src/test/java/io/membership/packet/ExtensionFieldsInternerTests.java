package io.membership.packet;

import java.util.ArrayList;
import java.util.List;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link ExtensionFieldsInterner}.
 */
class ExtensionFieldsInternerTests {

	private final ExtensionFieldsInterner interner = new ExtensionFieldsInterner();

	@Test
	void equalExtensionFieldsShareOneInstance() {
		RumorExtensionFields first = this.interner.intern(withKeys(3, 7, 8));
		assertThat(this.interner.intern(withKeys(3, 7, 8))).isSameAs(first).isEqualTo(withKeys(3, 7, 8));
	}

	@Test
	void bootIdIsRemoved() {
		RumorExtensionFields first = this.interner.intern(RumorExtensionFields.ofSelf(3, 4));
		assertThat(this.interner.intern(RumorExtensionFields.ofSelf(3, 5))).isSameAs(first)
			.isEqualTo(RumorExtensionFields.ofSelf(3, RumorExtensionFields.UNKNOWN));
	}

	@Test
	void extensionFieldsWithOnlyABootIdBecomeNone() {
		assertThat(this.interner.intern(RumorExtensionFields.ofSelf(RumorExtensionFields.UNKNOWN, 4)))
			.isSameAs(RumorExtensionFields.NONE);
	}

	@Test
	void internedInstanceIsReturnedUnchanged() {
		RumorExtensionFields first = this.interner.intern(withKeys(3, 7, 8));
		assertThat(this.interner.intern(first)).isSameAs(first);
	}

	@Test
	void differentExtensionFieldsAreNotShared() {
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
		RumorExtensionFields first = this.interner.intern(withKeys(3, 1));
		for (int key = 2; key <= 9; key++) {
			this.interner.intern(withKeys(3, key));
		}
		assertThat(this.interner.intern(withKeys(3, 1))).isNotSameAs(first);
	}

	private static RumorExtensionFields withKeys(int capabilities, Integer... keys) {
		return RumorExtensionFields.ofSelf(capabilities, RumorExtensionFields.UNKNOWN)
			.withKeys(new ArrayList<>(List.of(keys)));
	}

}
