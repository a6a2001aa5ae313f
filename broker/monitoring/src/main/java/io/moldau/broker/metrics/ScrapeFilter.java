package io.moldau.broker.metrics;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.metrics.NodeMetrics.ScrapeResponse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Removes from a scrape what a client without `DESCRIBE` on the cluster may not see, according to
/// the [LabelKind]s of each series.
///
/// It reads the finished text, so that no source and no type of metric can bypass it. The comments
/// of a family without visible series are removed too, because clients choose the names of the
/// metrics that they push. Not thread-safe.
@NullMarked
public final class ScrapeFilter {
    /// [NodeMetrics] reports 0, which this class replaces.
    static final String HIDDEN_SERIES = "moldau_metrics_hidden_series";

    /// Directories come and go with the nodes of the cluster.
    private static final int ALIASES_MAX = 10_000;

    /// Kept between scrapes, so that a series keeps its labels.
    private final Map<String, String> directoryAliases = new HashMap<>();

    /// A label that is not harmless.
    ///
    /// @param start of the escaped value in its line
    private record Name(LabelKind kind, String value, int start, int end) {}

    /// Each function is called once.
    ///
    /// @param visibleTopics returns those of the given topics that the client may describe
    /// @param visibleGroups the same for groups
    public ScrapeResponse apply(
            ScrapeResponse scrape,
            Function<Collection<String>, Set<String>> visibleTopics,
            Function<Collection<String>, Set<String>> visibleGroups) {
        var allTopics = new HashSet<String>();
        var allGroups = new HashSet<String>();
        for (var lines = new Lines(scrape); lines.next(); ) {
            for (var name : namesIn(lines.current)) {
                if (name.kind() == LabelKind.TOPIC) {
                    allTopics.add(name.value());
                } else if (name.kind() == LabelKind.GROUP) {
                    allGroups.add(name.value());
                }
            }
        }
        if (directoryAliases.size() > ALIASES_MAX) {
            directoryAliases.clear();
        }
        return write(scrape, visibleTopics.apply(allTopics), visibleGroups.apply(allGroups));
    }

    private ScrapeResponse write(ScrapeResponse scrape, Set<String> topics, Set<String> groups) {
        var out = new ScrapeBuffer(64 * 1024);
        var comments = new Comments();
        var countComments = "";
        int hidden = 0;
        for (var lines = new Lines(scrape); lines.next(); ) {
            var line = lines.current;
            if (line.startsWith("#")) {
                comments.add(line);
            } else if (line.startsWith(HIDDEN_SERIES + " ")) {
                countComments = comments.take();
            } else {
                var names = namesIn(line);
                if (names.stream().allMatch(name -> isVisible(name, topics, groups))) {
                    out.add(comments.take());
                    out.add(withDirectoryAliases(line, names));
                } else {
                    hidden++;
                }
            }
        }
        out.add(countComments + HIDDEN_SERIES + " " + hidden + ".0\n");
        if (comments.endsOpenMetrics()) {
            out.add(Comments.EOF);
        }
        return new ScrapeResponse(scrape.contentType(), out.bytes(), out.length());
    }

    private static boolean isVisible(Name name, Set<String> topics, Set<String> groups) {
        return switch (name.kind()) {
            case HARMLESS, DIRECTORY -> true;
            case TOPIC -> topics.contains(name.value());
            case GROUP -> groups.contains(name.value());
            case CLUSTER -> false;
        };
    }

    private String withDirectoryAliases(String line, List<Name> names) {
        var result = line;
        for (var name : names.reversed()) {
            if (name.kind() == LabelKind.DIRECTORY && !name.value().isEmpty()) {
                var alias =
                        directoryAliases.computeIfAbsent(
                                name.value(), _ -> "hidden-" + (directoryAliases.size() + 1));
                result = result.substring(0, name.start()) + alias + result.substring(name.end());
            }
        }
        return result;
    }

    /// Parses `metric{label="value",…} 1.0`. Labels in any other form hide the series.
    private static List<Name> namesIn(String line) {
        int position = line.startsWith("#") ? 0 : line.indexOf('{') + 1;
        if (position == 0) {
            return List.of();
        }
        var names = new ArrayList<Name>(2);
        while (!line.startsWith("}", position)) {
            int equals = line.indexOf("=\"", position);
            int end = equals < 0 ? -1 : closingQuote(line, equals + 2);
            if (end < 0) {
                return List.of(new Name(LabelKind.CLUSTER, "", 0, 0));
            }
            var kind = LabelKind.of(line.substring(position, equals));
            if (kind != LabelKind.HARMLESS) {
                // The format's escape sequences, \\, \" and \n, are also Java's.
                var value = line.substring(equals + 2, end);
                names.add(
                        new Name(
                                kind,
                                value.indexOf('\\') < 0 ? value : value.translateEscapes(),
                                equals + 2,
                                end));
            }
            position = end + (line.startsWith(",", end + 1) ? 2 : 1);
        }
        return names;
    }

    private static int closingQuote(String line, int start) {
        for (int i = start; i < line.length(); i += line.charAt(i) == '\\' ? 2 : 1) {
            if (line.charAt(i) == '"') {
                return i;
            }
        }
        return -1;
    }

    /// The lines of a scrape, each with its line feed. A label can contain a carriage return.
    private static final class Lines {
        private final ScrapeResponse scrape;
        private int position;
        String current = "";

        Lines(ScrapeResponse scrape) {
            this.scrape = scrape;
        }

        boolean next() {
            var body = scrape.body();
            int start = position;
            boolean isComplete = false;
            while (position < scrape.length() && !isComplete) {
                isComplete = body[position++] == '\n';
            }
            current = new String(body, start, position - start, UTF_8);
            return position > start;
        }
    }

    /// The lines `# HELP name …` and `# TYPE name …` of the current family that are not written
    /// yet.
    private static final class Comments {
        static final String EOF = "# EOF\n";

        private @Nullable String family;
        private String text = "";

        void add(String line) {
            var words = line.split(" ", 4);
            var name = words.length < 4 ? null : words[2];
            text = name != null && name.equals(family) ? text + line : line;
            family = name;
        }

        String take() {
            var taken = text;
            text = "";
            return taken;
        }

        boolean endsOpenMetrics() {
            return text.equals(EOF);
        }
    }
}
