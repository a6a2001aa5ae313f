package io.moldau.chaos.cluster;

import static org.awaitility.Awaitility.await;

import io.moldau.chaos.cluster.LoopDisk.FileSystem;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.ClusterProcess;
import io.moldau.chaos.run.ParallelTasks;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// A cluster whose nodes each have a file system of their own, and can lose power.
final class PowerCutCluster implements AutoCloseable {
    /// Enough for the journal and the records of a long run.
    private static final long DISK_BYTES = 4L << 30;

    private final ClusterProcess processes;
    private final List<LoopDisk> disks = new ArrayList<>();

    /// Creates the cluster without starting it.
    PowerCutCluster(String name, int size, String... overrides) {
        processes = AcceptanceSupport.cluster(name, size, overrides);
    }

    /// @param fileSystems that of each node
    void start(List<FileSystem> fileSystems) throws IOException {
        for (var node : processes.nodes()) {
            disks.add(LoopDisk.mount(node.data(), fileSystems.get(disks.size()), DISK_BYTES));
            node.expectFaults();
        }
        processes.start();
    }

    LoopDisk disk(int id) {
        return disks.get(id - 1);
    }

    /// Writes the node's reserve file to its disk, as the kernel does within half a minute.
    void syncReserve(int id, long sizeBytes) throws IOException {
        var file = processes.node(id).data().resolve(".reserve");
        await().atMost(Duration.ofMinutes(1))
                .ignoreExceptions()
                .until(() -> Files.size(file) == sizeBytes);
        try (var channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.force(true);
        }
    }

    String bootstrap() {
        return processes.bootstrap();
    }

    /// Ends the nodes, and discards all that has not reached their disks. They are stopped first,
    /// so that they do not see their disks fail.
    void cutPower(List<Integer> ids) throws IOException {
        ParallelTasks.forEach(ids, id -> processes.node(id).pause());
        try {
            ParallelTasks.forEach(ids, id -> disks.get(id - 1).cutPower());
        } finally {
            ParallelTasks.forEach(ids, id -> processes.node(id).kill());
        }
        for (int id : ids) {
            disks.get(id - 1).remount();
            // The kernel's boot id has not changed, as it would in a reboot.
            Files.deleteIfExists(processes.node(id).data().resolve("boot.id"));
        }
    }

    void restart(List<Integer> ids) {
        ParallelTasks.forEach(ids, id -> processes.node(id).start());
    }

    @Override
    public void close() {
        try {
            processes.kill();
            processes.close();
        } finally {
            disks.forEach(LoopDisk::close);
        }
    }
}
