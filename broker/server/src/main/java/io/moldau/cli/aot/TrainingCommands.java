package io.moldau.cli.aot;

import io.moldau.cli.Main;
import io.moldau.cli.common.CliSession;
import io.moldau.cli.common.ExitStatus;
import io.moldau.cli.common.NoMBeans;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Runs the commands of [AotTraining] in this process and discards their output.
final class TrainingCommands {
    private static final int ROUNDS = 3;
    private static final int RECORDS = 1000;

    /// Enough for the producer to enlarge its batches.
    private static final int BULK_RECORDS = 20_000;

    private static final PrintStream NULL_OUTPUT =
            new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);

    private TrainingCommands() {}

    static CliSession terminalSession() {
        return new CliSession(InputStream.nullInputStream(), NULL_OUTPUT, System.err, true);
    }

    /// Produces and consumes with each of the common codecs.
    static void runClients(String broker) {
        run("topics create training --if-not-exists --partitions 3 -b " + broker);
        for (int round = 0; round < ROUNDS; round++) {
            produceAndConsume(broker, round);
        }
    }

    /// Also runs the common administrative commands once.
    static void runAll(String broker) {
        runClients(broker);
        transferInBulk(broker);
        for (var line :
                List.of(
                        "topics list",
                        "topics describe training",
                        "topics alter training --config retention.ms=3600000 --yes",
                        "configs describe topic training",
                        "groups list",
                        "groups describe readers",
                        "groups reset-offsets readers --to earliest",
                        "cluster info",
                        "nodes list",
                        "cluster nodes --format json")) {
            run(line + " -b " + broker);
        }
    }

    private static void produceAndConsume(String broker, int round) {
        var codecs = new String[] {"none", "lz4", "zstd"};
        var lines =
                IntStream.range(0, RECORDS)
                        .mapToObj(
                                number -> "key-%s:record number %s".formatted(number % 100, number))
                        .collect(Collectors.joining("\n"));
        run(
                new ByteArrayInputStream(lines.getBytes(StandardCharsets.UTF_8)),
                "produce training -K : -z %s -b %s".formatted(codecs[round], broker));
        run("consume training -e -f %t/%p@%o:%k=%s\\n -b " + broker);
        run("consume training -e -G readers -b " + broker);
    }

    private static void transferInBulk(String broker) {
        var _ = new NoMBeans().newMBeanServer("", null, null);
        run("topics create bulk --partitions 3 -b " + broker);
        var line = "{\"id\":1234567,\"name\":\"training\",\"price\":12.5,\"paid\":true}\n";
        run(
                new ByteArrayInputStream(
                        line.repeat(BULK_RECORDS).getBytes(StandardCharsets.UTF_8)),
                "produce bulk -b " + broker);
        run("consume bulk -e -b " + broker);
        run("consume bulk -e --format json -b " + broker);
    }

    static void run(String line) {
        run(InputStream.nullInputStream(), line);
    }

    /// @throws IllegalStateException the command failed, so the cache would not cover the code that
    ///   users run
    private static void run(InputStream input, String line) {
        var err = new ByteArrayOutputStream();
        var errors = new PrintStream(err, true, StandardCharsets.UTF_8);
        var session = new CliSession(input, NULL_OUTPUT, errors, false);
        int status = Main.run(session, line.split(" ", -1));
        if (status != ExitStatus.OK) {
            throw new IllegalStateException(line + ": " + err.toString(StandardCharsets.UTF_8));
        }
    }
}
