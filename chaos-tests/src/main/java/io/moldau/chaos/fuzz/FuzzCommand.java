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
            description = "Directory that keeps the inputs between runs (default: they are not kept).")
    private Path corpus;

    @Option(
            names = "--seed",
            paramLabel = "S",
            description = "Seed for generating inputs. They also depend on the duration and the corpus.")
    private Long seed;

    @Override
    public Integer call() throws IOException {
        if (System.getProperty("moldau.log.level") == null) {
            Logging.setLevels("error"); // Most inputs would log a warning.
        }
        var out = spec.commandLine().getOut();
        long used = seed != null ? seed : System.nanoTime() >>> 16;
        var scratch = Files.createTempDirectory("moldau-fuzz");
        try {
            var kept = corpus != null ? corpus : scratch.resolve("corpus");
            long each = (long) (minutes * 60e9 / 3);
            int failed = 0;
            try (var batches = new BatchTarget()) {
                failed += fuzz(batches, kept, used, each, out);
            }
            try (var node = NodeTarget.start(scratch.resolve("data"))) {
                failed += fuzz(node, kept, used, each, out);
            }
            try (var doors = HandshakeTarget.start(scratch.resolve("doors"))) {
                failed += fuzz(doors, kept, used, each, out);
            }
            out.println("seed " + used);
            out.flush();
            return failed == 0 ? 0 : FAILED;
        } finally {
            deleteUnlessNeeded(scratch);
        }
    }

    /// @return the number of failures found
    private static int fuzz(FuzzTarget target, Path kept, long seed, long nanos, PrintWriter out) {
        var fuzzing = new Fuzzing(target, Corpus.open(kept.resolve(target.name())), seed);
        long began = System.nanoTime();
        var broken = fuzzing.run(began + nanos, Long.MAX_VALUE);
        double seconds = Duration.ofNanos(System.nanoTime() - began).toMillis() / 1e3;
        out.printf(
                Locale.ROOT,
                "%s: %s inputs, %.0f/s, %s behaviours, %s of them new%n",
                target.name(),
                fuzzing.inputs(),
                fuzzing.inputs() / seconds,
                fuzzing.corpusSize(),
                fuzzing.learned());
        fuzzing.surprises().forEach((what, times) -> out.printf("  %s times  %s%n", times, what));
        broken.ifPresent(found -> {
            out.println("chaos: FAILED  " + found.message());
            if (found.cause() != null) {
                found.cause().printStackTrace(out);
            }
            out.println("input: " + found.file());
        });
        out.flush();
        return broken.isPresent() ? 1 : 0;
    }

    /// Deletes the directory unless it contains an input that caused a failure.
    private static void deleteUnlessNeeded(Path folder) {
        try (var files = Files.walk(folder)) {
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
