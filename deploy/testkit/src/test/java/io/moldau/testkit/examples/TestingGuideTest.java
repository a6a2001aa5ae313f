package io.moldau.testkit.examples;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Checks that the code in docs/develop/testing.md is that of the examples, which [ExamplesIT]
/// runs.
class TestingGuideTest {
    private static final Path DOCS = Path.of("..", "..", "docs", "develop");
    private static final Pattern EXCERPT =
            Pattern.compile("]\\((\\S+/examples/\\S+)\\):\n\n```\\w+\n(.*?)```", Pattern.DOTALL);

    @Test
    void everyExcerptIsPartOfItsExample() throws IOException {
        var excerpts =
                EXCERPT.matcher(Files.readString(DOCS.resolve("testing.md"))).results().toList();

        assertThat(excerpts).hasSizeGreaterThanOrEqualTo(5);
        for (var excerpt : excerpts) {
            assertThat(DOCS.resolve(excerpt.group(1)))
                    .content()
                    .containsIgnoringWhitespaces(excerpt.group(2));
        }
    }
}
