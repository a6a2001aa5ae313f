package io.moldau.log.directory;

import static io.moldau.log.LogFixture.ORDERS;
import static io.moldau.log.LogFixture.ORDERS_ID;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.env.Disk;
import io.moldau.log.LogConfig;
import io.moldau.log.LogFixture;
import io.moldau.log.segment.AsyncFileDeleter;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogTrashTest {
    private static final LogTrash.Entry ENTRY = new LogTrash.Entry(ORDERS_ID, 0);

    @TempDir Path root;
    private LogFixture fixture;
    private List<String> values;

    @BeforeEach
    void moveLogToTrash() {
        fixture = LogFixture.on(root);
        fixture.append(5, 2);
        fixture.log.updateHighWatermark(8);
        fixture.log.advanceLogStart(3);
        values = fixture.values(3);
        fixture.directory().moveToTrash(ORDERS, ORDERS_ID);
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    private void assertRestored() {
        assertThat(fixture.log.logStartOffset()).isEqualTo(3);
        assertThat(fixture.log.highWatermark()).isEqualTo(8);
        assertThat(fixture.values(3)).hasSize(7).isEqualTo(values);
        assertThat(fixture.directory().trash().entries()).isEmpty();
    }

    @Test
    void restoresRecordsAndOffsetsAfterACleanRestart() {
        assertThat(fixture.directory().partitions()).isEmpty();

        fixture.reopenCleanly();

        assertRestored();
    }

    @Test
    void restoredOffsetsSurviveAKill() {
        fixture.reopenAfterKill();

        fixture.reopenAfterKill();

        assertRestored();
    }

    @Test
    void topicOfTheSameNameIsIndependent() {
        var directory = fixture.directory();
        var other = directory.openLog(ORDERS, new Uuid(9, 9), LogConfig.defaults());
        assertThat(other.logEndOffset()).isZero();
        directory.moveToTrash(ORDERS, other.topicId());

        fixture.log = directory.openLog(ORDERS, ORDERS_ID, LogConfig.defaults());

        assertThat(fixture.values(3)).isEqualTo(values);
        assertThat(directory.trash().entries())
                .containsExactly(new LogTrash.Entry(other.topicId(), 0));
    }

    @Test
    void reportsDataLossIfTheDirectoryWasRemovedByHand() {
        AsyncFileDeleter.removeTree(Disk.system(), root.resolve(ORDERS_ID + ".0.trash"));

        fixture.reopenCleanly();

        assertThat(fixture.log.recoveryLoss().truncated()).isNotNull();
    }

    @Test
    void purgeDeletesAllFiles() {
        fixture.directory().trash().purge(ENTRY);
        fixture.directory().sweepAll();

        assertThat(Disk.system().list(root))
                .noneMatch(name -> name.contains(ORDERS_ID.toString()) || name.contains("orders"));
    }
}
