package io.moldau.chaos.fault;

import io.moldau.chaos.agent.DiskImpairment;
import io.moldau.chaos.fault.FaultPreparation.Node;
import io.moldau.chaos.run.NodeLayout;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;

/// Makes one directory of a running node hang, respond slowly or appear nearly full.
final class ImpairedDiskInjector {
    private static final int SYNC_DELAY_MS_MIN = 100;
    private static final int SYNC_DELAY_MS_MAX = 600;
    private static final int WRITES_PER_SYNC = 20;

    /// Producers are rejected below 5% or 1 GiB of free space, and replication stops at half of it.
    private static final double LOW_FREE_FRACTION = 0.04;

    private static final long LOW_FREE_BYTES_MAX = 800L << 20;

    private ImpairedDiskInjector() {}

    static void hangOnlyDirectory(ActiveFault fault) throws IOException, InterruptedException {
        var node = FaultPreparation.selectNode(fault, layout -> !layout.hasSeparateMetadata());
        hold(fault, node, layout(fault, node).metadata(), DiskImpairment.HUNG);
    }

    static void hangLogDirectory(ActiveFault fault) throws IOException, InterruptedException {
        var node = FaultPreparation.selectNode(fault, NodeLayout::hasSeparateMetadata);
        var directory = FaultPreparation.selectLogDirectory(fault, node.id());
        hold(fault, node, directory, DiskImpairment.HUNG);
    }

    static void hangMetadataDirectory(ActiveFault fault) throws IOException, InterruptedException {
        var node = FaultPreparation.selectNode(fault, NodeLayout::hasSeparateMetadata);
        hold(fault, node, layout(fault, node).metadata(), DiskImpairment.HUNG);
    }

    static void slowDown(ActiveFault fault) throws IOException, InterruptedException {
        var node = FaultPreparation.selectNode(fault, _ -> true);
        var directories = layout(fault, node).all();
        int syncMs = fault.random().nextInt(SYNC_DELAY_MS_MIN, SYNC_DELAY_MS_MAX);
        int writeMs = syncMs / WRITES_PER_SYNC;
        fault.addDetail("%s ms per write, %s ms per sync".formatted(writeMs, syncMs));
        hold(
                fault,
                node,
                directories.get(fault.random().nextInt(directories.size())),
                DiskImpairment.slow(writeMs, syncMs));
    }

    static void nearlyFill(ActiveFault fault) throws IOException, InterruptedException {
        var node = FaultPreparation.selectNode(fault, _ -> true);
        long totalBytes = fault.context().managedCluster().diskBytes(node.id());
        long freeBytes = Math.min((long) (totalBytes * LOW_FREE_FRACTION), LOW_FREE_BYTES_MAX);
        var directory = FaultPreparation.selectLogDirectory(fault, node.id());
        hold(fault, node, directory, DiskImpairment.withUsableBytes(freeBytes));
    }

    private static NodeLayout layout(ActiveFault fault, Node node) {
        return fault.context().managedCluster().layout(node.id());
    }

    private static void hold(
            ActiveFault fault, Node node, Path directory, DiskImpairment impairment)
            throws IOException, InterruptedException {
        var cluster = fault.context().managedCluster();
        try (var _ = cluster.impairDisk(node.id(), directory, impairment)) {
            fault.start(
                    "%s/ of %s".formatted(directory.getFileName(), node.description()),
                    Set.of(node.id()));
            fault.awaitDurationAndLiveness();
            FaultPreparation.addRoles(fault, node.id());
        }
    }
}
