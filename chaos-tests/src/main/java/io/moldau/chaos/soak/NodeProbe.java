package io.moldau.chaos.soak;

import io.moldau.chaos.run.BrokerProcess;
import io.moldau.chaos.run.Sessions;
import java.io.File;
import java.io.IOException;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/// Measures a running node from outside: with `jcmd`, through `/proc`, and at its admin endpoint.
@NullMarked
final class NodeProbe {
    private static final Path JCMD = Path.of(System.getProperty("java.home"), "bin", "jcmd");
    private static final int TIMEOUT_MS = 60_000;
    private static final String DIRECT_BYTES = "jvm_buffer_memory_used_bytes{id=\"direct\"} ";

    /// The probe has no login, so it gets only the number of the series of topics and groups.
    private static final String HIDDEN_SERIES = "moldau_metrics_hidden_series ";

    /// The files of [#sample], in the node's directory.
    private static final List<String> FILES = List.of("classes.txt", "metrics.txt");

    private final BrokerProcess node;
    private final URI adminUri;
    private final Path home;

    NodeProbe(BrokerProcess node, URI adminUri) {
        this.node = node;
        this.adminUri = adminUri;
        this.home = Objects.requireNonNull(node.log().getParent());
    }

    /// Returns the reason why nodes cannot be measured on this machine, or empty if they can.
    static Optional<String> unsupportedReason() {
        if (!Files.isDirectory(Path.of("/proc/self/fd"))) {
            return Optional.of("A soak test reads /proc, so it needs Linux.");
        }
        return Files.isExecutable(JCMD)
                ? Optional.empty()
                : Optional.of(
                        "A soak test needs %s, which this Java runtime lacks. Set MOLDAU_JAVA_HOME to a JDK."
                                .formatted(JCMD));
    }

    /// Causes a full garbage collection in the node.
    Sample.Usage sample() throws IOException, InterruptedException {
        var histogram =
                ClassHistogram.parse(jcmd(home.resolve("classes.txt"), "GC.class_histogram"));
        var series = scrape();
        var process = node.stats();
        var values = new EnumMap<Measure, Long>(Measure.class);
        values.put(Measure.HEAP, histogram.bytes());
        values.put(Measure.DIRECT_MEMORY, directBytes(series));
        values.put(Measure.DESCRIPTORS, (long) process.openFiles());
        values.put(Measure.THREADS, (long) process.threads());
        values.put(Measure.QUORUM_DIRECTORY, sizeOf(node.data().resolve("quorum").toFile()));
        values.put(
                Measure.METRIC_SERIES, series.size() + valueOf(HIDDEN_SERIES, series).orElse(0L));
        return new Sample.Usage(values, histogram.objects());
    }

    private List<String> scrape() throws IOException {
        var connection = adminUri.resolve("/metrics").toURL().openConnection(Proxy.NO_PROXY);
        connection.setConnectTimeout(TIMEOUT_MS);
        connection.setReadTimeout(TIMEOUT_MS);
        try (var in = connection.getInputStream()) {
            var text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            Files.writeString(home.resolve("metrics.txt"), text);
            return text.lines().filter(line -> !line.isBlank() && !line.startsWith("#")).toList();
        }
    }

    private static long directBytes(List<String> series) throws IOException {
        return valueOf(DIRECT_BYTES, series)
                .orElseThrow(() -> new IOException("the metrics lack " + DIRECT_BYTES.strip()));
    }

    private static Optional<Long> valueOf(String prefix, List<String> series) {
        return series.stream()
                .filter(line -> line.startsWith(prefix))
                .findFirst()
                .map(line -> (long) Double.parseDouble(line.substring(prefix.length())));
    }

    /// A file that the node deletes meanwhile has the size 0.
    private static long sizeOf(File file) {
        var children = file.listFiles();
        return children == null
                ? file.length()
                : Stream.of(children).mapToLong(NodeProbe::sizeOf).sum();
    }

    /// Writes the histogram and the metrics of the latest sample, and the current threads,
    /// descriptors and files of the quorum, to files whose names start with `prefix`.
    void saveDetails(Path prefix) throws IOException, InterruptedException {
        for (var file : FILES) {
            Files.copy(home.resolve(file), Path.of(prefix + "-" + file));
        }
        jcmd(Path.of(prefix + "-threads.txt"), "Thread.print");
        run(
                Path.of(prefix + "-descriptors.txt"),
                List.of("ls", "-l", "/proc/%s/fd".formatted(node.pid())));
        run(
                Path.of(prefix + "-quorum.txt"),
                List.of("ls", "-lR", node.data().resolve("quorum").toString()));
    }

    /// Writes `heap.hprof` to the node's directory, which is its working directory.
    void dumpHeap() throws IOException, InterruptedException {
        jcmd(home.resolve("heap-dump.log"), "GC.heap_dump heap.hprof");
    }

    private String jcmd(Path output, String command) throws IOException, InterruptedException {
        int status =
                run(
                        output,
                        List.of(
                                JCMD.toString(),
                                "-J-XX:+UseSerialGC",
                                "-J-XX:TieredStopAtLevel=1",
                                Long.toString(node.pid()),
                                command));
        var text = Files.readString(output);
        if (status != 0) {
            throw new IOException(
                    "jcmd %s failed: %s".formatted(command, text.lines().limit(2).toList()));
        }
        return text;
    }

    /// Returns the exit status.
    private static int run(Path output, List<String> command)
            throws IOException, InterruptedException {
        var process =
                new ProcessBuilder(
                                Stream.concat(Sessions.prefix().stream(), command.stream())
                                        .toList())
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start();
        if (!process.waitFor(TIMEOUT_MS, TimeUnit.MILLISECONDS)) {
            process.destroyForcibly();
            throw new IOException("timed out waiting for " + String.join(" ", command));
        }
        return process.exitValue();
    }
}
