package io.moldau.benchmarks.page;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/// Writes the benchmark page and the README from stored results.
@NullMarked
final class Documents {
    static final String PAGE = "docs/reference/benchmarks.md";
    static final String README = "README.md";

    private Documents() {}

    /// Writes nothing unless both can be rendered.
    ///
    /// @param stored the results of all sections, in the order of the page
    /// @param smokeDirectory receives copies of the files if the results are from a smoke run
    /// @return the written files
    static List<Path> write(
            Map<Section, ResultsDirectory.Entry> stored, Path checkout, Path smokeDirectory)
            throws IOException {
        var page = read(checkout, PAGE);
        var texts = new ArrayList<SectionText>();
        for (var entry : stored.entrySet()) {
            texts.add(entry.getKey().render(entry.getValue()));
            page = page.withBlock(entry.getKey().name(), texts.getLast().markdown());
        }
        page = page.withBlock("losses", new Losses(texts).markdown());
        var readme =
                read(checkout, README)
                        .withBlock("performance", new ReadmeText(texts).performance());

        boolean isSmoke = texts.stream().anyMatch(text -> text.setup().smoke());
        var root = isSmoke ? smokeDirectory : checkout;
        return List.of(
                save(root.resolve(PAGE), page.text()), save(root.resolve(README), readme.text()));
    }

    /// Replaces the stored headline, and writes the files from it and from the other sections.
    ///
    /// @return the written files
    /// @throws RejectedException if another section has no result
    static List<Path> writeHeadline(
            HeadlineResult headline, ResultsDirectory results, Path checkout) throws IOException {
        var stored = new LinkedHashMap<Section, ResultsDirectory.Entry>();
        for (var section : new Sections(/* smoke= */ false, /* warmupFactor= */ 1).all()) {
            var entry =
                    section.equals(Sections.HEADLINE)
                            ? Optional.of(headline.entry())
                            : results.read(section);
            stored.put(
                    section,
                    entry.orElseThrow(() ->
                            new RejectedException(
                                    results.fileOf(section) + " is missing; run benchmarks/page")));
        }
        var files = new ArrayList<>(write(stored, checkout, results.path()));
        results.write(Sections.HEADLINE, headline.entry());
        files.add(results.fileOf(Sections.HEADLINE));
        return files;
    }

    private static GeneratedPage read(Path checkout, String path) throws IOException {
        return new GeneratedPage(path, Files.readString(checkout.resolve(path)));
    }

    private static Path save(Path file, String text) throws IOException {
        Files.createDirectories(file.resolveSibling(""));
        return Files.writeString(file, text);
    }
}
