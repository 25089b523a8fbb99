package io.membership.packet;

import java.util.List;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.membership.swim.SwimTestData.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link RumorExtensionFields}.
 */
class RumorExtensionFieldsTests {

	@ParameterizedTest
	@ValueSource(longs = { 1, Integer.MAX_VALUE, Integer.MAX_VALUE + 1L, RumorExtensionFields.MAX_BOOT_ID })
	void validBootIdIsPreserved(long bootId) {
		assertThat(RumorExtensionFields.ofSelf(3, bootId).bootId()).isEqualTo(bootId);
	}

	@ParameterizedTest
	@ValueSource(longs = { RumorExtensionFields.UNKNOWN, 0, RumorExtensionFields.MAX_BOOT_ID + 1 })
	void bootIdOutOfRangeIsUnknown(long bootId) {
		assertThat(RumorExtensionFields.ofSelf(3, bootId).bootId()).isEqualTo(RumorExtensionFields.UNKNOWN);
	}

	@Test
	void equalityComparesAllFields() {
		RumorExtensionFields all = new RumorExtensionFields(1, 2, List.of(uri(3)), List.of(uri(4)), List.of(5));
		assertThat(new RumorExtensionFields(1, 2, List.of(uri(3)), List.of(uri(4)), List.of(5))).isEqualTo(all)
			.hasSameHashCodeAs(all)
			.hasToString(all.toString());
		assertThat(List.of(new RumorExtensionFields(0, 2, List.of(uri(3)), List.of(uri(4)), List.of(5)),
				new RumorExtensionFields(1, 0, List.of(uri(3)), List.of(uri(4)), List.of(5)),
				new RumorExtensionFields(1, 2, List.of(), List.of(uri(4)), List.of(5)),
				new RumorExtensionFields(1, 2, List.of(uri(3)), List.of(), List.of(5)),
				new RumorExtensionFields(1, 2, List.of(uri(3)), List.of(uri(4)), List.of()), all.withAddress(6)))
			.doesNotContain(all);
	}

	@Test
	void comparisonCanIgnoreBootIdAndAddress() {
		RumorExtensionFields one = RumorExtensionFields.ofSelf(3, 4).withKeys(List.of(5)).withAddress(6);
		assertThat(one.equalsIgnoringProcess(RumorExtensionFields.ofSelf(3, 5).withKeys(List.of(5)).withAddress(7)))
			.isTrue();
		assertThat(one.withoutBootId())
			.isEqualTo(RumorExtensionFields.ofSelf(3, RumorExtensionFields.UNKNOWN).withKeys(List.of(5)));
	}

	@Test
	void toStringListsAllFields() {
		assertThat(RumorExtensionFields.ofSelf(3, 4)).hasToString(
				"RumorExtensionFields[capabilities=3, bootId=4, suspectedBy=[], refused=[], keys=[], address=0]");
	}

}
