package io.moldau.cli.apply;

import io.moldau.cli.apply.Outcome.Result;
import io.moldau.cli.common.ExitStatus;
import io.moldau.cli.text.Table;
import io.moldau.cli.text.Words;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/// Collects the rows of a run, and derives its summary and exit status.
@NullMarked
final class ApplyReport {
    private final Plan.Mode mode;
    private final Set<Outcome> outcomes = new LinkedHashSet<>();

    ApplyReport(Plan.Mode mode) {
        this.mode = mode;
    }

    void add(Outcome outcome) {
        outcomes.add(outcome);
    }

    void planned(Change change, Deletions deletions) {
        var result =
                change.removes() || deletions.affects(change)
                        ? Result.WOULD_REMOVE
                        : Result.WOULD_CHANGE;
        add(new Outcome(change.target(), result, change.planned() + deletions.noteOn(change)));
    }

    /// Forgets what the next attempt finds again.
    void keepOnlyChanges() {
        outcomes.removeIf(outcome -> outcome.result() != Result.CHANGED);
    }

    List<String> failures() {
        return outcomes.stream()
                .filter(outcome -> outcome.result() == Result.FAILED)
                .map(Outcome::message)
                .toList();
    }

    Table table(boolean withFailures) {
        return Table.of(
                        outcomes.stream()
                                .filter(outcome ->
                                        withFailures || outcome.result() != Result.FAILED)
                                .sorted(Comparator.comparing(Outcome::result))
                                .toList())
                .column("type", outcome -> outcome.target().type().toString())
                .column("name", outcome -> outcome.target().name())
                .column("result", outcome -> outcome.result().toString())
                .column("message", Outcome::message)
                .build();
    }

    private long count(Result... results) {
        return outcomes.stream().map(Outcome::result).filter(List.of(results)::contains).count();
    }

    String summary() {
        var sentences = new ArrayList<String>();
        long differences = count(Result.WOULD_CHANGE, Result.WOULD_REMOVE, Result.KEPT);
        if (outcomes.isEmpty()) {
            sentences.add("The cluster matches the files. Nothing was changed.");
        } else if (mode == Plan.Mode.CHECK) {
            sentences.add(
                    differences == 0
                            ? "No difference was found in what could be checked."
                            : "The cluster has drifted from the files: %s."
                                    .formatted(Words.count(differences, "difference")));
        } else if (mode == Plan.Mode.DRY_RUN) {
            sentences.add(
                    "Dry run: %s and %s. Nothing was changed."
                            .formatted(
                                    Words.count(count(Result.WOULD_CHANGE), "change"),
                                    Words.count(count(Result.WOULD_REMOVE), "removal")));
        } else {
            long changes = count(Result.CHANGED);
            sentences.add(
                    changes == 0
                            ? "Nothing was changed."
                            : "Made %s.".formatted(Words.count(changes, "change")));
        }
        if (mode != Plan.Mode.CHECK && count(Result.KEPT) > 0) {
            sentences.add("Kept %s.".formatted(Words.count(count(Result.KEPT), "difference")));
        }
        if (count(Result.UNCHECKED) > 0) {
            sentences.add(
                    "%s could not be made."
                            .formatted(Words.count(count(Result.UNCHECKED), "comparison")));
        }
        if (count(Result.FAILED) > 0) {
            sentences.add("%s failed.".formatted(Words.count(count(Result.FAILED), "change")));
        }
        return String.join(" ", sentences);
    }

    /// @param ownsNames whether the files have `owns`; others only ask for what they list
    int exitStatus(boolean ownsNames) {
        if (count(Result.FAILED) > 0) {
            return ExitStatus.FAILURE;
        }
        if (mode == Plan.Mode.CHECK && outcomes.size() > count(Result.UNCHECKED)) {
            return ExitStatus.DRIFT;
        }
        return count(Result.UNCHECKED) > 0 && (ownsNames || mode == Plan.Mode.CHECK)
                ? ExitStatus.UNCHECKED
                : ExitStatus.OK;
    }
}
