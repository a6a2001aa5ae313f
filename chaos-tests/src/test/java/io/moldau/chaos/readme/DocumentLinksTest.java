package io.moldau.chaos.readme;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.testing.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DocumentLinksTest {
    private static final Path CHECKOUT = Path.of("..");
    private static final Path DOCS = CHECKOUT.resolve("docs");
    private static final Pattern RELATIVE_LINK =
            Pattern.compile("]\\((?!\\w+:)([^)#\\s]*)(?:#([^)\\s]+))?\\)");

    @Test
    void everyRelativeLinkHasATarget() throws IOException {
        var broken = new ArrayList<String>();
        for (var page : allPages()) {
            var withoutCodeSpans = Files.readString(page).replaceAll("`[^`\\n]*`", "");
            for (var link : RELATIVE_LINK.matcher(withoutCodeSpans).results().toList()) {
                var target = link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1));
                var anchor = link.group(2);
                if (!Files.exists(target)
                        || (anchor != null && !anchors(target).contains(anchor))) {
                    broken.add(page + ": " + link.group());
                }
            }
        }

        assertThat(broken).isEmpty();
    }

    @Test
    void theIndexLinksToEveryPage() throws IOException {
        var links =
                manual().stream()
                        .map(page -> DOCS.relativize(page).toString())
                        .filter(page ->
                                !page.equals("README.md")
                                        && !page.startsWith("internals/decisions"))
                        .map(page -> "(" + page + ")")
                        .toList();

        assertThat(DOCS.resolve("README.md")).content().contains(links);
    }

    private static List<Path> manual() throws IOException {
        try (Stream<Path> files = Files.walk(DOCS)) {
            return files.filter(file -> file.toString().endsWith(".md")).toList();
        }
    }

    /// Returns the manual, the decision records, and the pages of the root and of each module.
    static List<Path> allPages() throws IOException {
        var pages = new ArrayList<>(manual());
        for (var module : Checkout.modules(CHECKOUT)) {
            pages.addAll(pagesIn(module));
        }
        return pages;
    }

    private static List<Path> pagesIn(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(".md")).toList();
        }
    }

    /// Returns the anchors that GitHub derives from the headings.
    private static List<String> anchors(Path page) throws IOException {
        return Files.readAllLines(page).stream()
                .filter(line -> line.matches("#+ .*"))
                .map(line -> line.replaceFirst("#+ ", "").toLowerCase(Locale.ROOT))
                .map(heading -> heading.replaceAll("[^\\w -]", "").replace(' ', '-'))
                .toList();
    }
}
