package io.moldau.benchmarks.page;

import com.sun.management.OperatingSystemMXBean;
import io.moldau.benchmarks.compare.Commit;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.zip.CRC32;
import org.jspecify.annotations.NullMarked;

/// What was measured, and on which machine.
///
/// @param build a checksum of the executable without its commit, so a build of a later commit that
///   changes only tests or pages has the same one
/// @param smoke true if the durations and sizes were too small for meaningful figures
@NullMarked
record Setup(
        String version,
        String commit,
        String build,
        String kafka,
        String java,
        int cores,
        long memoryGib,
        boolean smoke) {

    /// Describes the Kafka that the script has passed.
    static Setup of(Path executable, boolean smoke) throws IOException {
        return of(executable, Path.of(System.getProperty("compare.kafka.libs", "libs")), smoke);
    }

    /// @throws RejectedException if Moldau or Kafka is missing
    static Setup of(Path executable, Path kafkaLibs, boolean smoke) throws IOException {
        if (!Files.isExecutable(executable) || !Files.isDirectory(kafkaLibs)) {
            throw new RejectedException(
                    "%s or %s is missing; pass --build as the first argument"
                            .formatted(executable, kafkaLibs));
        }
        long memoryBytes =
                ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class)
                        .getTotalMemorySize();
        return new Setup(
                versionOf(executable),
                Commit.of(executable),
                checksumOf(executable),
                kafkaVersionIn(kafkaLibs),
                Runtime.version().toString(),
                Runtime.getRuntime().availableProcessors(),
                Math.ceilDiv(memoryBytes, 1L << 30),
                smoke);
    }

    private static String versionOf(Path executable) throws IOException {
        try (var jar = new JarFile(executable.toFile())) {
            var manifest = jar.getManifest();
            var version =
                    manifest == null
                            ? null
                            : manifest.getMainAttributes()
                                    .getValue(Attributes.Name.IMPLEMENTATION_VERSION);
            return Objects.requireNonNullElse(version, "development");
        }
    }

    /// Covers the launcher script, and the name and checksum of each entry of the appended jar.
    private static String checksumOf(Path executable) throws IOException {
        var checksum = new CRC32();
        try (var lines = Files.lines(executable, StandardCharsets.ISO_8859_1);
                var jar = new JarFile(executable.toFile())) {
            lines.takeWhile(line -> !line.startsWith("PK\3\4"))
                    .forEach(line -> add(checksum, line));
            jar.stream()
                    .filter(entry -> !entry.getName().equals(Commit.ENTRY))
                    .forEach(entry -> add(checksum, entry.getName() + " " + entry.getCrc()));
        }
        return Long.toHexString(checksum.getValue());
    }

    private static void add(CRC32 checksum, String line) {
        checksum.update((line + "\n").getBytes(StandardCharsets.UTF_8));
    }

    private static String kafkaVersionIn(Path libs) throws IOException {
        try (var files = Files.list(libs)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.matches("kafka_2.*[.]jar"))
                    .map(name -> name.replaceAll("^kafka_[0-9.]+-|[.]jar$", ""))
                    .findFirst()
                    .orElseThrow(() ->
                            new RejectedException(
                                    "no Kafka broker jar in "
                                            + libs
                                            + "; pass --build as the first argument"));
        }
    }

    /// Returns true if both have the same build and machine, whatever their commits.
    boolean matches(Setup other) {
        return equals(
                new Setup(
                        other.version,
                        commit,
                        other.build,
                        other.kafka,
                        other.java,
                        other.cores,
                        other.memoryGib,
                        other.smoke));
    }

    @Override
    public String toString() {
        return "%sMoldau %s (commit %s, build %s), Kafka %s, Java %s, %s cores, %s GiB"
                .formatted(
                        smoke ? "a smoke run of " : "",
                        version,
                        commit,
                        build,
                        kafka,
                        java,
                        cores,
                        memoryGib);
    }
}
