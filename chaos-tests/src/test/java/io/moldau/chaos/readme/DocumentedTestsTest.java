package io.moldau.chaos.readme;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.testing.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// The docs name a test as `SomeTest`, `SomeIT` or `SomeTest#method`.
class DocumentedTestsTest {
    private static final Path CHECKOUT = Path.of("..");
    private static final Path DOCS = CHECKOUT.resolve("docs");
    private static final Pattern TEST =
            Pattern.compile("(?:`|test=)([A-Z]\\w*[a-z0-9](?:Test|IT))\\b(?:#(\\w+))?");

    @Test
    void everyNamedTestExists() throws IOException {
        var sources = Checkout.sources(CHECKOUT, "test");
        var missing = new ArrayList<String>();

        for (var page : DocumentLinksTest.allPages()) {
            for (var name : TEST.matcher(Files.readString(page)).results().toList()) {
                var file = name.group(1) + ".java";
                var source = sources.stream().filter(path -> path.endsWith(file)).findFirst();
                var method = name.group(2) == null ? "\\w+" : name.group(2);
                if (source.isEmpty() || !hasTest(source.get(), method)) {
                    missing.add(page + ": " + name.group());
                }
            }
        }

        assertThat(missing).isEmpty();
    }

    @Test
    void everyGuaranteeNamesATest() throws IOException {
        assertThat(tableRows(DOCS.resolve("concepts/guarantees.md"), "## Tests"))
                .isNotEmpty()
                .allMatch(TEST.asPredicate());
    }

    private static boolean hasTest(Path source, String methodPattern) throws IOException {
        return Pattern.compile("@(\\w*Test\\w*|Property|Example)\\b[^;]*? " + methodPattern + "\\(")
                .matcher(Files.readString(source))
                .find();
    }

    /// Returns the rows of the first table after the heading, without its header.
    private static List<String> tableRows(Path page, String heading) throws IOException {
        return Files.readAllLines(page).stream()
                .dropWhile(line -> !line.equals(heading))
                .dropWhile(line -> !line.startsWith("|---"))
                .skip(1)
                .takeWhile(line -> line.startsWith("|"))
                .toList();
    }
}
