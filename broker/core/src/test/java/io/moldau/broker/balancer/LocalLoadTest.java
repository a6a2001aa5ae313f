package io.moldau.broker.balancer;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.disk.FaultyDisk;
import io.moldau.broker.partition.ReplicaManager;
import io.moldau.broker.shard.Shards;
import io.moldau.broker.storage.AssignedReplicas;
import io.moldau.broker.storage.DataDirs;
import io.moldau.broker.storage.LogDirMover;
import io.moldau.broker.storage.LogManager;
import io.moldau.env.Clock;
import io.moldau.log.LogConfig;
import io.moldau.log.directory.LogDirectory;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalLoadTest {
    @TempDir Path root;
    private final Clock clock = Clock.system();
    private final FaultyDisk disk = new FaultyDisk();

    @Test
    void aBlockedDirectoryIsReportedWithoutUsingItsDisk() {
        try (var directory = DataDirs.of(LogDirectory.open(root, disk, clock, 8));
                var logs = new LogManager(List.of(directory), AssignedReplicas.inMemory());
                var mover = new LogDirMover(logs, _ -> null, clock, () -> 1)) {
            // given
            var shards = Shards.driven(1, "shard", clock);
            var replicas =
                    new ReplicaManager(
                            1, shards, logs, clock, _ -> LogConfig.defaults(), (_, _) -> 1);
            var load = new LocalLoad(replicas, mover, Runnable::run);
            var before = load.spaces();

            // when
            directory.progress().setBlocked(true);
            disk.setUsable(1);

            // then
            assertThat(load.spaces()).hasSize(1).isEqualTo(before);
        }
    }
}
