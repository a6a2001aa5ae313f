package io.moldau.benchmarks.page;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.moldau.benchmarks.compare.Report;
import io.moldau.benchmarks.compare.Result;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/// One run of `benchmarks/headline`, and its JSON.
///
/// @param command repeats the run
/// @param results the measured rounds
/// @param warmups the rounds that do not count
@NullMarked
record HeadlineResult(Setup setup, String command, List<Result> results, List<Result> warmups) {
    private static final ObjectMapper JSON =
            new ObjectMapper()
                    .enable(
                            DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES,
                            DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES);

    /// @throws RejectedException if the file is not that of a successful run
    static HeadlineResult read(Path file) {
        HeadlineResult result;
        try {
            result = JSON.readValue(file.toFile(), HeadlineResult.class);
        } catch (IOException e) {
            throw new RejectedException(
                    "cannot read %s as the output of benchmarks/headline --format json: %s"
                            .formatted(file, e.getMessage()));
        }
        var failures = Report.failures(result.results());
        if (!failures.isEmpty()) {
            throw new RejectedException(file + " is from a run that failed: " + failures.strip());
        }
        return result;
    }

    String json() throws IOException {
        return JSON.writerWithDefaultPrettyPrinter().writeValueAsString(this) + "\n";
    }

    ResultsDirectory.Entry entry() {
        return new ResultsDirectory.Entry(setup, List.of(new Output(command, "", results)));
    }

    SectionText text() {
        return Sections.HEADLINE.render(entry());
    }

    /// @param rows a header, and both ratios of each figure
    record Agreement(List<List<String>> rows, boolean isComplete) {}

    Agreement compareWith(HeadlineResult second) {
        var rows = new ArrayList<List<String>>();
        rows.add(List.of("Load", "Measurement", "First ratio", "Second ratio", "Spreads overlap"));
        boolean isComplete = true;
        var secondLoads = second.text().loads().iterator();
        for (var load : text().loads()) {
            var secondFigures = secondLoads.next().figures().iterator();
            for (var figure : load.figures()) {
                var secondRatio = secondFigures.next().ratio();
                boolean agrees = figure.ratio().agreesWith(secondRatio);
                isComplete &= agrees;
                rows.add(
                        List.of(
                                load.name(),
                                figure.label(),
                                figure.ratio().format(),
                                secondRatio.format(),
                                agrees ? "yes" : "NO"));
            }
        }
        return new Agreement(rows, isComplete);
    }
}
