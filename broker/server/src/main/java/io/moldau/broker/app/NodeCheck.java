package io.moldau.broker.app;

import static io.moldau.broker.admin.model.Finding.Check.CODECS;
import static io.moldau.broker.admin.model.Finding.Check.DESCRIPTORS;
import static io.moldau.broker.admin.model.Finding.Check.SYNCS;

import io.moldau.broker.admin.model.Finding;
import io.moldau.broker.admin.model.NodeFindings;
import io.moldau.broker.app.check.DataLocation;
import io.moldau.broker.app.check.FileDescriptors;
import io.moldau.broker.app.check.PortChecks;
import io.moldau.broker.app.directory.UncleanShutdownDetector;
import io.moldau.broker.disk.DataDir;
import io.moldau.broker.disk.SyncTimes;
import io.moldau.log.batch.Codecs;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// This node's part of `moldau cluster check`.
///
/// @param directories the log directories
record NodeCheck(NodeContext node, InterNodePortView interNodePort, List<DataDir> directories) {
    private static final long MEASURE_TIMEOUT_MS = 2_000;

    private static final long DESCRIPTORS_REQUIRED = 4_096;

    /// From this limit on, a node keeps its maximum number of segment files open.
    private static final long DESCRIPTORS_RECOMMENDED = 16_384;

    /// Blocks.
    NodeFindings report() {
        var config = node.settings().current();
        var ports = new PortChecks(config, node.quorum().image());
        var findings = new ArrayList<>(ports.clientPorts());
        findings.add(ports.clusterPort(interNodePort.policy(), interNodePort.protection()));
        findings.add(ports.adminPort());
        findings.add(descriptors(FileDescriptors.limit(), FileDescriptors.used()));
        config.logDirs().forEach(directory -> findings.add(DataLocation.check(directory)));
        if (!config.logDirs().contains(config.metadataDir())) {
            findings.add(DataLocation.check(config.metadataDir()));
        }
        findings.addAll(codecs());
        if (config.topicDefaults().acknowledgesFromPageCache()) {
            findings.add(
                    SYNCS.warning(
                            "The node acknowledges records before they are on disk, so a power failure can lose them.",
                            "Remove log.write.caching=true. After an upgrade, run 'moldau cluster upgrade finalize'."));
        }
        var syncMs = slowestSyncMs();
        return new NodeFindings(machine(), node.clock().wallMs(), syncMs, findings);
    }

    /// Returns the sync time of the slowest directory, or null if that of any is unknown.
    private @Nullable Double slowestSyncMs() {
        var times = directories.stream().filter(DataDir::isOnline).map(DataDir::syncTimes).toList();
        CompletableFuture.allOf(
                        times.stream().map(SyncTimes::measure).toArray(CompletableFuture<?>[]::new))
                .completeOnTimeout(null, MEASURE_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                .join();
        Double slowestMs = null;
        for (var each : times) {
            var median = each.median();
            if (median == null) {
                return null;
            }
            slowestMs = slowestMs == null ? median.ms() : Math.max(slowestMs, median.ms());
        }
        return slowestMs;
    }

    /// @param used negative if it is unknown
    static Finding descriptors(long limit, long used) {
        var remedy =
                "Raise the limit to %s or more, with LimitNOFILE, docker run --ulimit nofile or ulimit -n."
                        .formatted(Math.max(100_000, 2 * used));
        var message =
                "The limit of %s open files allows %s connections."
                        .formatted(limit, FileDescriptors.forConnections(limit));
        if (limit < DESCRIPTORS_REQUIRED) {
            return DESCRIPTORS.failed(message, remedy);
        }
        if (used > limit / 2) {
            return DESCRIPTORS.warning(
                    "More than half of the %s open files are in use, which leaves too few for the clients of a failed node."
                            .formatted(limit),
                    remedy);
        }
        return limit < DESCRIPTORS_RECOMMENDED
                ? DESCRIPTORS.warning(message, remedy)
                : DESCRIPTORS.ok(message);
    }

    private static List<Finding> codecs() {
        var problems = Codecs.problems();
        var remedy = "Restart the node with a java.io.tmpdir that is writable and allows programs.";
        return problems.isEmpty()
                ? List.of(CODECS.ok("All compression codecs work."))
                : problems.stream().map(problem -> CODECS.failed(problem, remedy)).toList();
    }

    /// Containers have the boot id of their host. Without one, the advertised host has to do.
    private String machine() {
        return UncleanShutdownDetector.bootId()
                .orElseGet(() ->
                        Stream.ofNullable(
                                        node.quorum().image().node(node.nodeId()).clusterAddress())
                                .map(address -> address.host())
                                .findFirst()
                                .orElse(""));
    }
}
