package io.moldau.testkit.examples;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Checks that the code in the manual is that of the examples, which [ExamplesIT] runs.
class TestingGuideTest {
    private static final Path DOCS = Path.of("..", "..", "docs");
    private static final Pattern EXCERPT =
            Pattern.compile("]\\((\\S+/examples/\\S+)\\):\n\n```\\w+\n(.*?)```", Pattern.DOTALL);

    @ParameterizedTest
    @CsvSource({"develop/testing.md, 5", "start/first-application.md, 4"})
    void everyExcerptIsPartOfItsExample(String name, int countMin) throws IOException {
        var page = DOCS.resolve(name);
        var excerpts = EXCERPT.matcher(Files.readString(page)).results().toList();

        assertThat(excerpts).hasSizeGreaterThanOrEqualTo(countMin);
        for (var excerpt : excerpts) {
            assertThat(page.resolveSibling(excerpt.group(1)))
                    .content()
                    .containsIgnoringWhitespaces(excerpt.group(2));
        }
    }
}
