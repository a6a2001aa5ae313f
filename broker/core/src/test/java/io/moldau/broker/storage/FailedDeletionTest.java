package io.moldau.broker.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.disk.DataDir;
import io.moldau.broker.disk.DiskSpaceThresholds;
import io.moldau.broker.disk.FaultyDisk;
import io.moldau.env.Clock;
import io.moldau.log.LogConfig;
import io.moldau.log.directory.LogDirectory;
import java.nio.file.Path;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FailedDeletionTest {
    @Test
    void aNewTopicCanTakeTheNameOfALogThatWasNotDeleted(@TempDir Path root) {
        var disk = new FaultyDisk();
        var logs = LogDirectory.open(root, disk, Clock.system(), 64);
        try (var directory = DataDir.of(logs, disk, DiskSpaceThresholds.NONE, 0);
                var fixture = new LogsFixture(directory)) {
            // given
            var deleted = fixture.create("orders", 1, LogConfig.defaults()).getFirst();
            deleted.append(LogsFixture.batch("key", "value"));
            fixture.logManager.unregister(deleted.name(), deleted.topicId());
            var topicId = new Uuid(7, 12);

            // when
            var created = fixture.logManager.open(deleted.name(), topicId, LogConfig.defaults());

            // then
            assertThat(created.topicId()).isEqualTo(topicId);
            assertThat(created.logEndOffset()).isZero();
            assertThat(fixture.logManager.strayCount()).isOne();
        }
    }
}
