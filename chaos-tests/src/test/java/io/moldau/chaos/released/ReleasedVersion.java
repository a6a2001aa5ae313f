package io.moldau.chaos.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.ClusterProcess;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/// A wrapper executable that runs either the last release or the current version, so that a node
/// can switch versions on the same data.
///
/// The default tier runs the stored classes of the release with the libraries of the current
/// executable. The other tiers build the release from its commit.
public final class ReleasedVersion {
    /// The commit of version 0.5.0.
    public static final String COMMIT = "c01a80042e29282455c6c2b56da69dad33d5865a";

    /// The checksum of the uncompressed jar, which `chaos-tests/scripts/store-release` prints.
    private static final String SHA_256 =
            "be6a6e8194d60d8c41a887ae379060b5276af8d5b94eedb907a7dc18182c5d34";

    private static final String STORED_CLASSES = "/released/last-release.jar.zst";

    /// The system property that names an executable to run as the release.
    private static final String REAL_EXECUTABLE = "moldau.released.executable";

    private final Path directory;
    private final List<Path> releasedClassPath;

    /// Selects the version that the next start runs.
    public enum Version {
        RELEASED,
        CURRENT
    }

    private ReleasedVersion(Path directory, List<Path> releasedClassPath) {
        this.releasedClassPath = releasedClassPath;
        this.directory = directory;
    }

    /// @param name the prefix of the test's working directory
    public static ReleasedVersion install(String name) throws IOException {
        var directory =
                Files.createDirectories(
                        AcceptanceSupport.workDirectory().resolve(name + "-versions"));
        var real = System.getProperty(REAL_EXECUTABLE, "");
        if (real.isEmpty() && Tier.runsWholeMatrices()) {
            real = build().toString();
        }
        var version =
                new ReleasedVersion(
                        directory,
                        real.isEmpty()
                                ? List.of(
                                        Files.write(directory.resolve("released.jar"), readJar()),
                                        AcceptanceSupport.executable())
                                : List.of(Path.of(real)));
        var classPath =
                version.classPath(Version.RELEASED).stream()
                        .map(Path::toString)
                        .collect(Collectors.joining(":"));
        var script = version.executable();
        Files.writeString(
                script,
                """
                #!/bin/sh
                if [ -e "%1$s/released" ]; then
                    [ -z "%4$s" ] || exec "%4$s" "$@"
                    exec "$JAVA_HOME/bin/java" -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Xmx300m \\
                        -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote \\
                        --sun-misc-unsafe-memory-access=allow --enable-native-access=ALL-UNNAMED \\
                        $MOLDAU_JVM_OPTS -cp "%2$s" io.moldau.cli.Main "$@"
                fi
                exec "%3$s" "$@"
                """
                        .formatted(directory, classPath, AcceptanceSupport.executable(), real));
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwxr-xr-x"));
        return version;
    }

    /// Returns the real executable. The lock keeps two test JVMs from building it at once.
    public static synchronized Path build() throws IOException {
        var script = AcceptanceSupport.checkout().resolve("chaos-tests/scripts/build-release");
        var log =
                Files.createDirectories(AcceptanceSupport.workDirectory())
                        .resolve("build-release.log");
        try (var channel = FileChannel.open(Path.of(log + ".lock"), CREATE, WRITE);
                var _ = channel.lock()) {
            var process =
                    new ProcessBuilder(script.toString(), COMMIT)
                            .redirectError(Redirect.appendTo(log.toFile()))
                            .start();
            var executable = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
            if (process.onExit().join().exitValue() != 0) {
                throw new IOException("cannot build the release %s; see %s".formatted(COMMIT, log));
            }
            return Path.of(executable);
        }
    }

    /// Returns the uncompressed jar, after verifying its checksum.
    static byte[] readJar() throws IOException {
        try (var packed = ReleasedVersion.class.getResourceAsStream(STORED_CLASSES);
                var in =
                        Compression.zstd()
                                .build()
                                .wrapForInput(
                                        ByteBuffer.wrap(packed.readAllBytes()),
                                        RecordBatch.CURRENT_MAGIC_VALUE,
                                        BufferSupplier.NO_CACHING)) {
            byte[] jar = in.readAllBytes();
            verify(jar);
            return jar;
        }
    }

    static void verify(byte[] jar) throws IOException {
        try {
            var actual = HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(jar));
            if (!actual.equals(SHA_256)) {
                throw new IOException(
                        "%s is not the jar of commit %s: its SHA-256 is %s, expected %s"
                                .formatted(STORED_CLASSES, COMMIT, actual, SHA_256));
            }
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    /// Returns the executable, which runs the version that is selected when a node starts.
    public Path executable() {
        return directory.resolve("moldau");
    }

    /// Returns the class path on which a version runs.
    List<Path> classPath(Version version) {
        return version == Version.RELEASED
                ? releasedClassPath
                : List.of(AcceptanceSupport.executable());
    }

    public void select(Version version) throws IOException {
        var marker = directory.resolve("released");
        Files.deleteIfExists(marker);
        if (version == Version.RELEASED) {
            Files.createFile(marker);
        }
    }

    /// Returns a cluster that uses [#executable()] and has not been started.
    public ClusterProcess cluster(int size) {
        return new ClusterProcess(
                executable(),
                directory.resolve("nodes-" + ProcessHandle.current().pid()),
                size,
                _ -> ClusterProcess.Addresses.from(AcceptanceSupport::freePort),
                (id, launch) ->
                        AcceptanceSupport.varied("released", id, launch)
                                .withOverrides(
                                        "group.initial.rebalance.delay.ms=0",
                                        "cluster.upgrade.finalize.after.ms=-1"));
    }
}
