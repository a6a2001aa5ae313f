package io.moldau.chaos.harness;

import io.moldau.chaos.run.AcceptanceSupport;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.tools.ToolProvider;

/// A deliberate bug for tests with real processes. One broker class is recompiled with a changed
/// source fragment and placed first on the class path.
///
/// @param label a description of the bug
/// @param source the path of the source file, relative to the repository root
/// @param original the original fragment, which must occur exactly once, ignoring white space
/// @param replacement the replacement
/// @param faults the faults that expose the bug. A node with a planted bug has no AOT cache, so a
///   restart uses most of the time of an attempt
/// @param expectedAnomalies the expected anomalies, of which at least one must be reported
/// @param settings the broker settings, as `KEY=VALUE`, that are needed to expose the bug within a
///   minute
record PlantedBug(
        String label,
        String source,
        String original,
        String replacement,
        List<String> faults,
        List<String> expectedAnomalies,
        List<String> settings) {
    private static final Pattern TOKEN = Pattern.compile("\\w+|\\S");
    private static final String REPLICATION =
            "broker/core/src/main/java/io/moldau/broker/replication/";
    private static final String PARTITION = "broker/core/src/main/java/io/moldau/broker/partition/";

    static final List<PlantedBug> ALL =
            List.of(
                    new PlantedBug(
                            "acknowledges before replication",
                            PARTITION + "append/LeaderAppender.java",
                            "if (acksAll ? endOffset <= replica.highWatermark() :"
                                    + " !logHandle.awaitsFlush(endOffset)) {",
                            "if (!logHandle.awaitsFlush(endOffset)) {",
                            List.of("isolate"),
                            List.of("lost-write"),
                            List.of()),
                    new PlantedBug(
                            "does not detect duplicate batches",
                            "raft-log/src/main/java/io/moldau/log/ProducerStates.java",
                            """
                                    var entry = entries.get(producerId);
                                    if (entry == null) {
                                        return null;
                                    }
                                    if (epoch < entry.epoch) {
                            """
                                    .stripTrailing(),
                            """
                                    var entry = entries.get(producerId);
                                    if (entry == null || entry.count() >= 0) {
                                        return null;
                                    }
                                    if (epoch < entry.epoch) {
                            """
                                    .stripTrailing(),
                            List.of("pause", "kill", "isolate"),
                            List.of("duplicate"),
                            List.of()),
                    new PlantedBug(
                            "lets consumers read beyond the high watermark",
                            PARTITION + "fetch/PartitionReader.java",
                            "partition.highWatermark(),",
                            "log.logEndOffset(),",
                            List.of("isolate", "pause"),
                            List.of("inconsistent-offsets", "aborted-read", "unseen"),
                            List.of()),
                    new PlantedBug(
                            "does not truncate the divergent log of a former leader",
                            REPLICATION + "LeaderReplica.java",
                            "return localEnd.epoch() < lastFetchedEpoch || localEnd.endOffset() <"
                                    + " fetchOffset ? localEnd : null;",
                            // A follower rejects a batch that begins before its log end offset.
                            """
                            long common = log.batchStart(Math.min(fetchOffset, end));
                            return common < fetchOffset ? new EpochEnd(lastFetchedEpoch, common) : null;
                            """,
                            List.of("isolate", "partition", "elect"),
                            List.of("inconsistent-offsets", "lost-write"),
                            List.of()),
                    new PlantedBug(
                            "elects a live replica outside the ISR",
                            "metadata-quorum/src/main/java/io/moldau/metadata/decision/Election.java",
                            "return inSync.isPresent() ? new InSync(inSync.getAsInt()) : null;",
                            """
                            if (inSync.isEmpty()) {
                                return null;
                            }
                            int first = leastImpaired(replicas).getAsInt();
                            return isr.contains(first) ? new InSync(first) : new Eligible(first);
                            """,
                            List.of("partition", "pause"),
                            List.of("lost-write", "inconsistent-offsets"),
                            List.of("replica.lag.time.max.ms=500")),
                    new PlantedBug(
                            "drops some offset commits",
                            "metadata-quorum/src/main/java/io/moldau/metadata/OffsetTable.java",
                            "if (topic != null && topic.hasPartition(rows.partition(0))) {",
                            "if (topic != null && rows.get(rows.partition(0)).offset() % 4 != 0) {",
                            List.of("client-crash", "elect"),
                            List.of("commit-went-back"),
                            List.of()));

    /// Builds a `moldau` that has the bug.
    ///
    /// @return a script to use as the executable
    Path plant(Path directory) {
        try {
            var classes = Files.createDirectories(directory.resolve("classes"));
            compile(changedSource(directory), classes);
            var script = directory.resolve("moldau");
            Files.writeString(
                    script,
                    """
                    #!/bin/sh
                    exec '%s' -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Xmx384m \\
                        --sun-misc-unsafe-memory-access=allow --enable-native-access=ALL-UNNAMED \\
                        $MOLDAU_JVM_OPTS -cp '%s' io.moldau.cli.Main "$@"
                    """
                            .formatted(
                                    Path.of(System.getProperty("java.home"), "bin", "java"),
                                    classes + File.pathSeparator + classPath()));
            Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwxr-xr-x"));
            return script;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Path changedSource(Path directory) throws IOException {
        var file = AcceptanceSupport.checkout().resolve(source);
        var changed =
                Files.createDirectories(directory.resolve("source")).resolve(file.getFileName());
        return Files.writeString(changed, changedText(AcceptanceSupport.checkout()));
    }

    /// Returns the source text with the bug.
    ///
    /// @throws IllegalStateException if the original fragment does not occur exactly once
    String changedText(Path checkout) throws IOException {
        var text = Files.readString(checkout.resolve(source));
        var matches = ignoringWhiteSpace(original).matcher(text).results().toList();
        if (matches.size() != 1) {
            throw new IllegalStateException(
                    "%s must contain this fragment exactly once: %s".formatted(source, original));
        }
        var match = matches.getFirst();
        return text.substring(0, match.start()) + replacement + text.substring(match.end());
    }

    /// Returns a pattern that matches the fragment however the formatter wraps or indents it.
    private static Pattern ignoringWhiteSpace(String fragment) {
        return Pattern.compile(
                TOKEN.matcher(fragment)
                        .results()
                        .map(token -> Pattern.quote(token.group()))
                        .collect(Collectors.joining("\\s*")));
    }

    private static void compile(Path changed, Path classes) {
        int status =
                ToolProvider.getSystemJavaCompiler()
                        .run(
                                null,
                                null,
                                null,
                                "-nowarn",
                                "-proc:none",
                                "-cp",
                                classPath(),
                                "-d",
                                classes.toString(),
                                changed.toString());
        if (status != 0) {
            throw new IllegalStateException("failed to compile " + changed);
        }
    }

    private static String classPath() {
        if (PlantedBug.class.getClassLoader() instanceof URLClassLoader loader) {
            return Arrays.stream(loader.getURLs())
                    .map(url -> Path.of(URI.create(url.toString())).toString())
                    .collect(Collectors.joining(File.pathSeparator));
        }
        var testClassPath = System.getProperty("surefire.test.class.path");
        return testClassPath == null ? System.getProperty("java.class.path") : testClassPath;
    }

    @Override
    public String toString() {
        return label;
    }
}
