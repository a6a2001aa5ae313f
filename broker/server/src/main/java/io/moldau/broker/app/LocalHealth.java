package io.moldau.broker.app;

import io.moldau.broker.admin.cluster.LimitUsage;
import io.moldau.broker.admin.model.ProblemList;
import io.moldau.broker.app.check.FileDescriptors;
import io.moldau.broker.disk.DataDir;
import io.moldau.broker.storage.DiskWatchdog;
import io.moldau.broker.storage.OverloadCause;
import io.moldau.env.MemoryUse;
import io.moldau.env.UnitFormat;
import io.moldau.log.producer.ProducerMemory;
import java.util.List;
import java.util.Optional;

/// Describes what keeps this running node from serving clients. It reads only memory, so it also
/// works while a disk hangs.
///
/// @param directories the log directories and the metadata directory
record LocalHealth(
        NodeContext node,
        List<DataDir> directories,
        DiskWatchdog watchdog,
        ProducerMemory producers) {
    /// Describes why the node is overloaded. It is still ready.
    Optional<String> overload() {
        return watchdog.overload().map(OverloadCause::description);
    }

    /// Returns the use of the limits that reject new state or new files.
    List<LimitUsage> limits() {
        var state = usageOf(MemoryUse.PRODUCER_STATE);
        return List.of(
                new LimitUsage(
                        LimitUsage.Kind.FILES,
                        (double) FileDescriptors.used() / FileDescriptors.limit(),
                        null),
                new LimitUsage(LimitUsage.Kind.METADATA, usageOf(MemoryUse.METADATA), null),
                new LimitUsage(
                        LimitUsage.Kind.GROUP_MEMBERS, usageOf(MemoryUse.GROUP_MEMBERS), null),
                new LimitUsage(
                        LimitUsage.Kind.PRODUCER_STATE,
                        state,
                        state > ProblemList.LIMIT_USAGE_MAX
                                ? producers.largestTopic().orElse(null)
                                : null));
    }

    private double usageOf(MemoryUse use) {
        var account = node.memory().account(use);
        return (double) account.usedBytes() / Math.max(1, account.limitBytes());
    }

    /// Returns why the node is not ready, or an empty string.
    String problem() {
        var self = node.quorum().image().node(node.nodeId());
        return stall().orElse(self == null ? "" : String.join(" ", self.describeUnreadiness()));
    }

    /// Describes the disk that this node is waiting for, whether or not the controller knows.
    Optional<String> stall() {
        long deadlineMs = node.config().stallTimeoutMs();
        for (var directory : directories) {
            if (directory.stalledMs() >= deadlineMs) {
                return Optional.of(
                        "The directory %s of node %s has not responded for %s: check its disk."
                                .formatted(
                                        directory,
                                        node.nodeId(),
                                        UnitFormat.duration(directory.stalledMs())));
            }
        }
        long metadataStalledMs = node.quorum().stalledMs();
        if (metadataStalledMs < deadlineMs) {
            return Optional.empty();
        }
        return Optional.of(
                "Node %s has not written or applied the metadata in %s for %s: check its disk."
                        .formatted(
                                node.nodeId(),
                                node.config().metadataDir(),
                                UnitFormat.duration(metadataStalledMs)));
    }

    /// Describes the offline and full directories, one per line. The node is still ready: if all
    /// disks are full, clients must be able to connect in order to read and delete records.
    List<String> warnings() {
        return directories.stream().map(DataDir::problem).filter(text -> !text.isEmpty()).toList();
    }
}
