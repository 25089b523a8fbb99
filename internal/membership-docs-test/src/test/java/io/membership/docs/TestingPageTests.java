package io.membership.docs;

import java.nio.file.Path;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Ensures that the examples in docs/testing.md pass when they are pasted. An excerpt of a
 * passing test may omit its setup, so each example must be a whole file.
 */
class TestingPageTests {

	@Test
	void everyJavaExampleIsAWholeTestClassThatTheBuildRuns() {
		Path page = DocumentationFiles.ROOT.resolve("docs/testing.md");

		assertThat(MarkdownCodeBlock.parseAll(page, DocumentationFiles.read(page)))
			.filteredOn((example) -> example.language().equals("java"))
			.isNotEmpty()
			.allSatisfy((example) -> {
				assertThat(example.source())
					.matches("membership-spring-boot-starter-test/src/test/java/.+Tests\\.java");
				assertThat(example.text()).contains("@Test")
					.isEqualToIgnoringWhitespace(
							DocumentationFiles.read(DocumentationFiles.ROOT.resolve(example.source())));
			});
	}

}
