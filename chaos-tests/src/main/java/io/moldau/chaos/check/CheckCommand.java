package io.moldau.chaos.check;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `moldau chaos check`: checks a history that was recorded by `moldau chaos run` or by another
/// tool.
@Command(
        name = "check",
        mixinStandardHelpOptions = true,
        description = {
            "Checks a history of producer and consumer operations: one EDN map per line, in the"
                    + " format of Jepsen's Kafka workload.",
            "Exits with 0 if there are no anomalies, 1 if there are, and 2 if the history cannot be"
                    + " read."
        })
public final class CheckCommand implements Callable<Integer> {
    private static final int FAILED = 1;
    private static final int UNREADABLE = 2;

    @Spec private CommandSpec spec;

    @Parameters(
            paramLabel = "HISTORY.edn",
            description = "The history of the producers and consumers.")
    private Path history;

    @Option(
            names = "--metadata",
            paramLabel = "FILE",
            description = "The history of topic admin operations from the same run.")
    private Path metadata;

    @Override
    public Integer call() {
        var out = spec.commandLine().getOut();
        try {
            var result =
                    metadata == null
                            ? HistoryFileChecker.check(history)
                            : HistoryFileChecker.check(history, metadata, List.of());
            if (result.operations().isEmpty() && result.anomalies().isEmpty()) {
                throw new IllegalArgumentException(
                        "%s has no completed send or poll, so there is nothing to check"
                                .formatted(history));
            }
            HistoryCheckFormatter.of(result).forEach(out::println);
            out.flush();
            return result.anomalies().isEmpty() ? 0 : FAILED;
        } catch (IllegalArgumentException | UncheckedIOException e) {
            spec.commandLine().getErr().println("chaos check: " + e.getMessage());
            return UNREADABLE;
        }
    }
}
