package io.moldau.broker.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.disk.DataDir;
import io.moldau.broker.disk.DiskSpaceThresholds;
import io.moldau.broker.disk.FaultyDisk;
import io.moldau.env.Clock;
import io.moldau.log.LogConfig;
import io.moldau.log.directory.LogDirectory;
import java.nio.file.Path;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogManagerShutdownTest {
    @Test
    void aShardCanStillFlushAndCheckpointAfterTheManagerIsClosed(@TempDir Path root) {
        var disk = new FaultyDisk();
        var logs = LogDirectory.open(root, disk, Clock.system(), 64);
        try (var directory = DataDir.of(logs, disk, DiskSpaceThresholds.NONE, 0);
                var fixture = new LogsFixture(directory)) {
            // given
            var name = fixture.create("orders", 1, LogConfig.defaults()).getFirst().name();
            var completed = new ArrayList<String>();
            fixture.logManager.close();

            // when
            fixture.logManager.flusher(name).execute(() -> completed.add("flush"));
            fixture.logManager.storeLogStart(name, () -> completed.add("checkpoint"));

            // then
            assertThat(completed).containsExactly("flush", "checkpoint");
        }
    }
}
