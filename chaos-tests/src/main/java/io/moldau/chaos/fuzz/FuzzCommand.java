package io.moldau.chaos.fuzz;

import io.moldau.broker.logging.Logging;
import io.moldau.cli.common.DurationConverter;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `moldau chaos fuzz`: fuzzes each parser of external input for an equal part of a given time.
@Command(
        name = "fuzz",
        mixinStandardHelpOptions = true,
        description = {
            "Fuzzes a broker with malformed requests, batches, replication frames and Kafka directories.",
            "Inputs that trigger new behaviour are saved and mutated further."
        })
public final class FuzzCommand implements Callable<Integer> {
    private static final int FAILED = 1;

    @Spec private CommandSpec spec;

    @Option(
            names = "--minutes",
            paramLabel = "M",
            defaultValue = "1",
            description = "Duration in minutes (default: 1).",
            converter = DurationConverter.Minutes.class)
    private double minutes;

    @Option(
            names = "--corpus",
            paramLabel = "DIR",
            description =
                    "Directory that keeps the inputs between runs (default: they are not kept).")
    private Path corpus;

    @Option(
            names = "--seed",
            paramLabel = "S",
            description =
                    "Seed for generating inputs. They also depend on the duration and the corpus.")
    private Long seed;

    @Option(
            names = "--only",
            split = ",",
            paramLabel = "TARGET",
            description =
                    "Fuzz only these targets: batches, requests, handshakes, leader-frames, follower-frames, admin-api, import, schemas, registry, record-tools, stored-objects, store-responses.")
    private List<String> only = List.of();

    @Override
    public Integer call() throws IOException {
        var selected =
                only.isEmpty()
                        ? List.of(FuzzTargetKind.values())
                        : only.stream().map(this::kindOf).toList();
        if (System.getProperty("moldau.log.level") == null) {
            Logging.setLevels("error"); // Most inputs would log a warning.
        }
        var out = spec.commandLine().getOut();
        long effectiveSeed = seed != null ? seed : System.nanoTime() >>> 16;
        var scratch = Files.createTempDirectory("moldau-fuzz");
        try {
            var corpusDirectory = corpus != null ? corpus : scratch.resolve("corpus");
            out.printf(
                    Locale.ROOT,
                    "seed %s, heap limit %s MiB, corpus %s%n",
                    effectiveSeed,
                    Runtime.getRuntime().maxMemory() >> 20,
                    corpusDirectory);
            out.flush();
            long nanosPerTarget = (long) (minutes * 60e9 / selected.size());
            int failed = 0;
            for (var kind : selected) {
                try (var target = new ErrorLogCheck(kind.open(scratch.resolve(kind.label())))) {
                    var inputs = Corpus.open(corpusDirectory.resolve(kind.label()));
                    var fuzzer = new Fuzzer(target, inputs, effectiveSeed);
                    failed += fuzz(kind.label(), fuzzer, nanosPerTarget, out);
                }
            }
            out.println(failed == 0 ? "chaos: passed" : "chaos: FAILED");
            out.flush();
            return failed == 0 ? 0 : FAILED;
        } finally {
            deleteUnlessCrashed(scratch);
        }
    }

    private FuzzTargetKind kindOf(String label) {
        return Stream.of(FuzzTargetKind.values())
                .filter(kind -> kind.label().equals(label))
                .findFirst()
                .orElseThrow(() ->
                        new ParameterException(
                                spec.commandLine(), "There is no target '%s'.".formatted(label)));
    }

    /// @return the number of failures found
    private static int fuzz(String name, Fuzzer fuzzer, long nanos, PrintWriter out) {
        long startNanos = System.nanoTime();
        var failure = fuzzer.run(startNanos + nanos, Long.MAX_VALUE);
        double seconds = Duration.ofNanos(System.nanoTime() - startNanos).toMillis() / 1e3;
        out.printf(
                Locale.ROOT,
                "%s: %s inputs, %.0f/s, %s behaviours, %s of them new%n",
                name,
                fuzzer.inputs(),
                fuzzer.inputs() / seconds,
                fuzzer.corpusSize(),
                fuzzer.newBehaviours());
        fuzzer.unexpectedErrors()
                .forEach((behaviour, count) -> out.printf("  %s times  %s%n", count, behaviour));
        failure.ifPresent(found -> {
            out.println("chaos: FAILED  " + found.message());
            if (found.cause() != null) {
                found.cause().printStackTrace(out);
            }
            out.println("input: " + found.file());
        });
        out.flush();
        return failure.isPresent() ? 1 : 0;
    }

    /// Deletes the directory unless it contains an input that caused a failure.
    private static void deleteUnlessCrashed(Path directory) {
        try (var files = Files.walk(directory)) {
            var all = files.sorted(Comparator.reverseOrder()).toList();
            if (all.stream().anyMatch(f -> f.getFileName().toString().startsWith("crash-"))) {
                return;
            }
            for (var file : all) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
