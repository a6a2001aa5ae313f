package io.moldau.chaos.released;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.ClusterProcess;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Locale;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/// A wrapper executable that runs either a released version or the current one, so that a node can
/// switch versions on the same data.
///
/// Only the classes of a release's own modules are stored. They run with the libraries of the
/// current executable.
public final class ReleasedVersion {
    private static final String CLASSES = "released.jar";

    private final Path directory;

    /// The releases whose classes are stored.
    public enum Release {
        /// Commit e2bd9eb: feature level 1, no transactions.
        FIRST,
        /// The last version without users and without `cluster.secret`.
        LAST,
        /// Commit 45460381, which ignores Kafka's inter-broker security settings.
        WITH_USERS;

        private String resource() {
            return "/released/%s.jar.zst".formatted(name().toLowerCase(Locale.ROOT));
        }
    }

    /// Selects the version that the next start runs.
    public enum Version {
        RELEASED,
        CURRENT
    }

    private ReleasedVersion(Path directory) {
        this.directory = directory;
    }

    /// @param name the prefix of the test's working directory
    public static ReleasedVersion install(String name, Release release) throws IOException {
        var directory =
                Files.createDirectories(
                        AcceptanceSupport.workDirectory().resolve(name + "-versions"));
        var classes = directory.resolve(CLASSES);
        try (var packed = ReleasedVersion.class.getResourceAsStream(release.resource());
                var jar =
                        Compression.zstd()
                                .build()
                                .wrapForInput(
                                        ByteBuffer.wrap(packed.readAllBytes()),
                                        RecordBatch.CURRENT_MAGIC_VALUE,
                                        BufferSupplier.NO_CACHING);
                var out = Files.newOutputStream(classes)) {
            jar.transferTo(out);
        }
        var script = directory.resolve("moldau");
        Files.writeString(
                script,
                """
                #!/bin/sh
                if [ -e "%1$s/released" ]; then
                    exec "$JAVA_HOME/bin/java" -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Xmx300m \\
                        --sun-misc-unsafe-memory-access=allow --enable-native-access=ALL-UNNAMED \\
                        -cp "%1$s/%2$s:%3$s" io.moldau.cli.Main "$@"
                fi
                exec "%3$s" "$@"
                """
                        .formatted(directory, CLASSES, AcceptanceSupport.executable()));
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwxr-xr-x"));
        return new ReleasedVersion(directory);
    }

    /// Returns the executable, which runs the version that is selected when a node starts.
    public Path executable() {
        return directory.resolve("moldau");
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
        return ClusterProcess.of(
                executable(),
                directory.resolve("nodes-" + ProcessHandle.current().pid()),
                size,
                AcceptanceSupport::freePort,
                "group.initial.rebalance.delay.ms=0",
                "cluster.upgrade.finalize.after.ms=-1");
    }
}
