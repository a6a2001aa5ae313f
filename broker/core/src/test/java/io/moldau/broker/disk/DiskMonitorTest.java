package io.moldau.broker.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.env.Disk;
import io.moldau.env.ManualClock;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DiskMonitorTest {
    private static final long RESERVE_BYTES = 100_000;

    @TempDir Path root;

    /// Without a reserve, a disk that fills up in a node's first seconds halts the node at the next
    /// quorum election.
    @Test
    void clusterNodeAllocatesReserveAtFirstCheck() {
        // when
        checkOnce(false);

        // then
        assertThat(root.resolve(DiskReserveFile.NAME)).hasSize(RESERVE_BYTES);
    }

    @Test
    void singleNodeDelaysReserve() {
        // when
        checkOnce(true);

        // then
        assertThat(root.resolve(DiskReserveFile.NAME)).doesNotExist();
    }

    private void checkOnce(boolean isSingleNode) {
        var dir = DataDir.withoutLogs(root, Disk.system(), DiskSpaceThresholds.NONE, RESERVE_BYTES);
        var checked = new CompletableFuture<Boolean>();
        try (var _ =
                DiskMonitor.start(
                        List.of(dir),
                        new ManualClock(),
                        () -> isSingleNode,
                        _ -> {},
                        _ -> checked.complete(true))) {
            checked.orTimeout(20, TimeUnit.SECONDS).join();
        }
    }
}
