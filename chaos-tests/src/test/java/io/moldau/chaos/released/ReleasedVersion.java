package io.moldau.chaos.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.ClusterProcess;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/// A wrapper executable that runs either a released version or the current one, so that a node can
/// switch versions on the same data.
///
/// Up to 0.3.0, the classes of a release's own modules are stored. They run with the libraries of
/// the current executable, except that they get Ratis's server without the build's changes. Later
/// releases are built from their commits.
public final class ReleasedVersion {
    private static final String CLASSES = "released.jar";

    /// The system property that names a release's real executable, to run instead of the stored
    /// classes.
    private static final String REAL_EXECUTABLE = "moldau.released.executable";

    private final Path directory;
    private final List<Path> releasedClassPath;

    /// The releases, each named after the highest feature level that it supports.
    /// `chaos-tests/scripts/rebuild-released-jar` rebuilds a jar from its commit.
    public enum Release {
        /// The first release. It has no transactions.
        LEVEL_1(
                "e2bd9eb00e7bae10395040b85154844470868557",
                "ef611a8b83ece8aee38cf251427afac70f7a75c36f086084eecc87610904cf07"),
        /// Has transactions, but no users and no `cluster.secret`.
        LEVEL_2(
                "77afbc70479c4ddfeafe19692ef4bb6e1e0e6633",
                "bba8a513b0def1ed4d07ec829370ca35272cf21fc8252de01c31b81c5f0822a9"),
        /// Has users and ACLs, but ignores Kafka's inter-broker security settings.
        LEVEL_4(
                "4546038135859b328b5a373e7a52e4769d9f5437",
                "0fc9995a1006634b4c57bc86906b573e87608d365dc1b1b8bbbaf7fda905c5a0"),
        /// Version 0.2.0. It neither reports stalls nor knows impairments.
        LEVEL_7(
                "9ea6a229df70892b6036b421602de861980576ac",
                "e4b66a3fbc6a9e728114f6117f9dc0a8913610785246adb79e8e4816cfeeb9fd"),
        /// Version 0.3.0. It keeps no record of deleted topics.
        LEVEL_10(
                "3d0c984245f9d19c768f51227bb6f6eb4e1e8b44",
                "1f4b19ff4018feacf084881d88720cd4d573725f2b950efc00a27879cb2e9241"),
        /// Version 0.4.0. Its commands have no role epochs.
        LEVEL_14("35f31bdf49bfe0802b62ef9091d7f346228c3c79", null),
        /// Version 0.5.0. It acknowledges records from the page cache.
        LEVEL_19("c01a80042e29282455c6c2b56da69dad33d5865a", null);

        private final String commit;

        /// The SHA-256 of the uncompressed jar; null if the release is built from its commit.
        private final String sha256;

        Release(String commit, String sha256) {
            this.commit = commit;
            this.sha256 = sha256;
        }

        /// Returns the release before the current version.
        public static Release last() {
            return List.of(values()).getLast();
        }

        public String commit() {
            return commit;
        }

        public boolean isStored() {
            return sha256 != null;
        }

        /// Returns the real executable. The lock keeps two test JVMs from building it at once.
        public synchronized Path build() throws IOException {
            var script = AcceptanceSupport.checkout().resolve("chaos-tests/scripts/build-release");
            var log =
                    Files.createDirectories(AcceptanceSupport.workDirectory())
                            .resolve("build-" + this + ".log");
            try (var channel = FileChannel.open(Path.of(log + ".lock"), CREATE, WRITE);
                    var _ = channel.lock()) {
                var process =
                        new ProcessBuilder(script.toString(), commit)
                                .redirectError(Redirect.appendTo(log.toFile()))
                                .start();
                var executable = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
                if (process.onExit().join().exitValue() != 0) {
                    throw new IOException(
                            "cannot build the release %s; see %s".formatted(commit, log));
                }
                return Path.of(executable);
            }
        }

        private String resource() {
            return "/released/%s.jar.zst"
                    .formatted(name().toLowerCase(Locale.ROOT).replace('_', '-'));
        }

        /// Returns the uncompressed jar, after verifying its checksum.
        byte[] readJar() throws IOException {
            try (var packed = Release.class.getResourceAsStream(resource());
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

        void verify(byte[] jar) throws IOException {
            var actual = sha256Of(jar);
            if (!actual.equals(sha256)) {
                throw new IOException(
                        "%s is not the jar of commit %s: its SHA-256 is %s, expected %s"
                                .formatted(resource(), commit, actual, sha256));
            }
        }

        private static String sha256Of(byte[] bytes) {
            try {
                return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
            } catch (NoSuchAlgorithmException e) {
                throw new IllegalStateException(e);
            }
        }
    }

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
    public static ReleasedVersion install(String name, Release release) throws IOException {
        var directory =
                Files.createDirectories(
                        AcceptanceSupport.workDirectory().resolve(name + "-versions"));
        var real =
                release.isStored()
                        ? System.getProperty(REAL_EXECUTABLE, "")
                        : release.build().toString();
        if (real.isEmpty()) {
            Files.write(directory.resolve(CLASSES), release.readJar());
        }
        var version =
                new ReleasedVersion(
                        directory,
                        real.isEmpty()
                                ? List.of(
                                        directory.resolve(CLASSES),
                                        unchangedRatis(),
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

    /// Returns the `ratis-server` jar of the tests' class path.
    private static Path unchangedRatis() {
        return ReleasedVersion.class
                .getClassLoader()
                .resources("org/apache/ratis/server/impl/RaftServerImpl.class")
                .map(url -> url.getPath().split("!", 2)[0])
                .filter(jar -> jar.matches("file:.*/ratis-server-[^/]+\\.jar"))
                .map(jar -> Path.of(URI.create(jar)))
                .findFirst()
                .orElseThrow(
                        () -> new IllegalStateException("ratis-server is not on the class path"));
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
