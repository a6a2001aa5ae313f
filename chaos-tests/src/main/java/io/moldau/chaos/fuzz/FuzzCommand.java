package io.moldau.chaos.fuzz;

import io.moldau.broker.logging.Logging;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `moldau chaos fuzz`: fuzzes the batch validator and the listeners of a broker for a given time.
@Command(
        name = "fuzz",
        mixinStandardHelpOptions = true,
        description = {
            "Starts a broker and fuzzes it with malformed requests, handshakes and record batches.",
            "Inputs that trigger new behaviour are saved and mutated further."
        })
public final class FuzzCommand implements Callable<Integer> {
    private static final int FAILED = 1;

    @Spec private CommandSpec spec;

    @Option(
            names = "--minutes",
            paramLabel = "M",
            defaultValue = "1",
            description = "Duration in minutes (default: 1).")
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

    @Override
    public Integer call() throws IOException {
        if (System.getProperty("moldau.log.level") == null) {
            Logging.setLevels("error"); // Most inputs would log a warning.
        }
        var out = spec.commandLine().getOut();
        long effectiveSeed = seed != null ? seed : System.nanoTime() >>> 16;
        var scratch = Files.createTempDirectory("moldau-fuzz");
        try {
            var corpusDirectory = corpus != null ? corpus : scratch.resolve("corpus");
            long nanosPerTarget = (long) (minutes * 60e9 / 3);
            int failed = 0;
            try (var batches = new BatchFuzzTarget()) {
                failed += fuzz(batches, corpusDirectory, effectiveSeed, nanosPerTarget, out);
            }
            try (var node = RequestFuzzTarget.start(scratch.resolve("data"))) {
                failed += fuzz(node, corpusDirectory, effectiveSeed, nanosPerTarget, out);
            }
            try (var handshakes = HandshakeFuzzTarget.start(scratch.resolve("doors"))) {
                failed += fuzz(handshakes, corpusDirectory, effectiveSeed, nanosPerTarget, out);
            }
            out.println("seed " + effectiveSeed);
            out.flush();
            return failed == 0 ? 0 : FAILED;
        } finally {
            deleteUnlessCrashed(scratch);
        }
    }

    /// @return the number of failures found
    private static int fuzz(
            FuzzTarget target, Path corpusDirectory, long seed, long nanos, PrintWriter out) {
        var fuzzer = new Fuzzer(target, Corpus.open(corpusDirectory.resolve(target.name())), seed);
        long startNanos = System.nanoTime();
        var failure = fuzzer.run(startNanos + nanos, Long.MAX_VALUE);
        double seconds = Duration.ofNanos(System.nanoTime() - startNanos).toMillis() / 1e3;
        out.printf(
                Locale.ROOT,
                "%s: %s inputs, %.0f/s, %s behaviours, %s of them new%n",
                target.name(),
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
