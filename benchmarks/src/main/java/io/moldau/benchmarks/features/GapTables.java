package io.moldau.benchmarks.features;

import io.moldau.benchmarks.page.Markdown;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/// Renders the gaps in each output format.
@NullMarked
final class GapTables {
    private static final List<String> HEADER =
            List.of(
                    "Case",
                    "Usual size",
                    "Before (s)",
                    "Now (s)",
                    "MiB",
                    "Peer",
                    "Peer (s)",
                    "Ratio");

    private GapTables() {}

    static String markdown(List<Gap> gaps) {
        return Markdown.table(rows(gaps));
    }

    static String text(List<Gap> gaps) {
        var rows = rows(gaps);
        var format = new StringBuilder();
        for (int i = 0; i < HEADER.size(); i++) {
            int column = i;
            int width = rows.stream().mapToInt(row -> row.get(column).length()).max().orElseThrow();
            format.append("%-").append(width + 2).append('s');
        }
        return rows.stream()
                .map(row -> format.toString().formatted(row.toArray()).stripTrailing() + "\n")
                .collect(
                        Collectors.joining(
                                "",
                                "",
                                "\nTimes are for the small, the usual and ten times the usual size. Memory and ratio are for the largest.\n"));
    }

    static String json(List<Gap> gaps) throws IOException {
        var cases = new ArrayList<Map<String, Object>>();
        for (var gap : gaps) {
            var fields = new LinkedHashMap<String, Object>();
            fields.put("name", gap.subject().name());
            fields.put("unit", gap.subject().unit());
            fields.put("sizes", Stream.of(Scale.values()).map(gap.subject()::size).toList());
            fields.put("before", gap.before());
            fields.put("now", gap.latest());
            fields.put("peerName", gap.subject().peer().name());
            fields.put("peerIsFloor", gap.subject().peer().isFloor());
            fields.put("peer", gap.peer());
            fields.put("ratio", Double.isFinite(gap.ratio()) ? gap.ratio() : null);
            fields.put("timeOutgrowsWork", gap.timeOutgrowsWork());
            fields.put("memoryOutgrowsWork", gap.memoryOutgrowsWork());
            cases.add(fields);
        }
        return ResultStore.JSON.writerWithDefaultPrettyPrinter().writeValueAsString(cases) + "\n";
    }

    static String seconds(Timing timing) {
        return (timing.isCutOff() ? ">" : "") + Markdown.rough(timing.seconds());
    }

    private static List<List<String>> rows(List<Gap> gaps) {
        return Stream.concat(Stream.of(HEADER), gaps.stream().map(GapTables::row)).toList();
    }

    private static List<String> row(Gap gap) {
        var subject = gap.subject();
        var largest = gap.latest().get(Scale.TENFOLD);
        return List.of(
                subject.name(),
                String.format(Locale.ROOT, "%,d %s", subject.usualSize(), subject.unit()),
                gap.before().equals(gap.latest()) ? "" : series(gap.before()),
                series(gap.latest())
                        + (gap.isGrowthKnown()
                                ? growthNote(gap.timeOutgrowsWork())
                                : " (growth unknown)"),
                (largest == null || largest.isCutOff() ? "" : Markdown.rough(largest.memoryMib()))
                        + growthNote(gap.memoryOutgrowsWork()),
                (subject.peer().isFloor() ? "floor: " : "") + subject.peer().name(),
                series(gap.peer()),
                Double.isFinite(gap.ratio()) ? Markdown.rough(gap.ratio()) : "");
    }

    private static String growthNote(boolean outgrowsWork) {
        return outgrowsWork ? " (grows faster than the work)" : "";
    }

    private static String series(Map<Scale, Timing> timings) {
        Function<Scale, String> cell =
                scale -> timings.containsKey(scale) ? seconds(timings.get(scale)) : "-";
        return timings.isEmpty()
                ? ""
                : Stream.of(Scale.values()).map(cell).collect(Collectors.joining(" / "));
    }
}
