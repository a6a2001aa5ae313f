package io.moldau.broker.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Compares what a test has observed with a table of `docs/reference/exposure.md`.
///
/// Each code span in a row's first cell is an entry, whose reach is in the following cells. The
/// last cell is a description, and is not compared.
public final class ExposurePage {
    private static final String PAGE = "docs/reference/exposure.md";
    private static final Pattern CODE = Pattern.compile("`([^`]+)`");

    /// @param reach the cells between the first and the last, separated by ` | `
    public record Entry(String name, String reach) {
        @Override
        public String toString() {
            return "%n| `%s` | %s |".formatted(name, reach);
        }
    }

    private ExposurePage() {}

    /// Asserts that the table has exactly the observed names, with one column for each map. A name
    /// that a map lacks has an empty cell.
    public static void assertLists(String heading, List<Map<String, String>> columns) {
        assertEqual(heading, entriesOf(columns));
    }

    public static List<Entry> entriesOf(List<Map<String, String>> columns) {
        var names = new TreeSet<String>();
        columns.forEach(column -> names.addAll(column.keySet()));
        return names.stream()
                .map(name ->
                        new Entry(
                                name,
                                columns.stream()
                                        .map(column -> column.getOrDefault(name, ""))
                                        .collect(Collectors.joining(" | "))))
                .toList();
    }

    /// Like [#assertLists], but the entries are globs. A name belongs to the first one that matches
    /// it, and each must have a name.
    public static void assertMatches(String heading, Collection<Entry> observed) {
        var globs = read(heading).stream().map(Entry::name).toList();
        assertEqual(
                heading,
                observed.stream()
                        .map(entry -> new Entry(firstMatch(globs, entry.name()), entry.reach()))
                        .toList());
    }

    /// The final slash of a directory must match too, although a `Path` has none.
    private static String firstMatch(List<String> globs, String name) {
        var path = Path.of(name.replaceFirst("/$", ""));
        return globs.stream()
                .filter(glob -> glob.endsWith("/") == name.endsWith("/"))
                .filter(glob ->
                        FileSystems.getDefault()
                                .getPathMatcher("glob:" + glob.replaceFirst("/$", ""))
                                .matches(path))
                .findFirst()
                .orElse(name);
    }

    private static void assertEqual(String heading, List<Entry> observed) {
        var listed = read(heading);
        var unlisted = observed.stream().distinct().filter(entry -> !listed.contains(entry));
        var missing = listed.stream().filter(entry -> !observed.contains(entry));
        assertThat(observed)
                .withFailMessage(
                        "The table \"%s\" of %s is out of date.%nObserved, but not listed: %s%nListed, but not observed: %s",
                        heading, PAGE, unlisted.toList(), missing.toList())
                .hasSameElementsAs(listed);
    }

    private static List<Entry> read(String heading) {
        var entries =
                lines().stream()
                        .dropWhile(line -> !line.matches("#+ " + Pattern.quote(heading)))
                        .skip(1)
                        .takeWhile(line -> !line.startsWith("#"))
                        .filter(line -> line.startsWith("| `"))
                        .flatMap(ExposurePage::entriesOfRow)
                        .toList();
        assertThat(entries).as("the table \"%s\" of %s", heading, PAGE).isNotEmpty();
        return entries;
    }

    private static Stream<Entry> entriesOfRow(String row) {
        var cells = Stream.of(row.split("\\|", -1)).map(String::strip).toList();
        var reach = String.join(" | ", cells.subList(2, cells.size() - 2)).replace("`", "");
        return CODE.matcher(cells.get(1)).results().map(name -> new Entry(name.group(1), reach));
    }

    private static List<String> lines() {
        var page =
                Stream.iterate(Path.of("").toAbsolutePath(), path -> path != null, Path::getParent)
                        .map(directory -> directory.resolve(PAGE))
                        .filter(Files::exists)
                        .findFirst()
                        .orElseThrow();
        try {
            return Files.readAllLines(page);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
