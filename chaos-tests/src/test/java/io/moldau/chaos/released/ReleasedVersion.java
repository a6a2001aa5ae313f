package io.moldau.chaos.released;

import io.moldau.chaos.run.Acceptance;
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

/// A released version and today's behind one executable, so that a node can be started with either
/// on the same data.
///
/// What was released is kept as the classes of its own modules; the libraries are those of today's
/// executable.
public final class ReleasedVersion {
    private static final String CLASSES = "released.jar";

    private final Path folder;

    /// Those whose classes are kept.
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

    /// Which of the two the next start runs.
    public enum Version {
        RELEASED,
        TODAYS
    }

    private ReleasedVersion(Path folder) {
        this.folder = folder;
    }

    /// @param name of the test's folder
    public static ReleasedVersion beside(String name, Release release) throws IOException {
        var folder = Files.createDirectories(Acceptance.work().resolve(name + "-versions"));
        var classes = folder.resolve(CLASSES);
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
        var script = folder.resolve("moldau");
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
                        .formatted(folder, CLASSES, Acceptance.executable()));
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwxr-xr-x"));
        return new ReleasedVersion(folder);
    }

    /// What starts a node of the version that is chosen by then.
    public Path executable() {
        return folder.resolve("moldau");
    }

    public void runs(Version version) throws IOException {
        var mark = folder.resolve("released");
        Files.deleteIfExists(mark);
        if (version == Version.RELEASED) {
            Files.createFile(mark);
        }
    }

    /// A cluster of the version that is chosen by then, not running yet.
    public ClusterProcess cluster(int size) {
        return ClusterProcess.of(
                executable(),
                folder.resolve("nodes-" + ProcessHandle.current().pid()),
                size,
                Acceptance::freePort,
                "group.initial.rebalance.delay.ms=0",
                "cluster.upgrade.finalize.after.ms=-1");
    }
}
