package io.moldau.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.env.Clock;
import io.moldau.env.sim.SimDisk;
import io.moldau.log.AppendResult.Appended;
import io.moldau.log.batch.TestBatches;
import io.moldau.log.batch.TxnEndMarker;
import io.moldau.log.directory.LogDirectory;
import io.moldau.log.segment.AbortedTransaction;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/// Tests an abort marker that still fits on the disk when its transaction index entry does not.
class FullDiskAbortTest {
    private static final Path ROOT = Path.of("/sim/log");
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final long ANNA = 100;
    private static final int SPACE_FOR_MARKER_BYTES = 100;

    private final SimDisk disk = new SimDisk(7).mount(ROOT);

    private PartitionLog open() {
        return LogDirectory.open(ROOT, disk, Clock.system(), 10)
                .openLog(ORDERS, new Uuid(0, 7), LogConfig.defaults());
    }

    @Test
    void abortIsVisibleBeforeAndAfterCrash() throws Exception {
        // given
        var log = open();
        long nowMs = System.currentTimeMillis();
        var batch = TestBatches.batch().timestamps(nowMs).producer(ANNA, 0, 0).transactional();
        log.append(batch.records(2).build(), AppendMode.TRANSACTION, 0, nowMs);

        // when
        disk.setFreeBytes(SPACE_FOR_MARKER_BYTES);
        var result = log.appendMarker(new TxnEndMarker(ANNA, (short) 0, 1, false), 0, nowMs);

        // then
        assertThat(result).isInstanceOf(Appended.class);
        assertAbortVisible(log);
        assertThatThrownBy(() -> TestLogs.flush(log)).isInstanceOf(UncheckedIOException.class);

        disk.resetFreeBytes();
        TestLogs.flush(log);
        disk.crash();
        assertAbortVisible(open());
    }

    private static void assertAbortVisible(PartitionLog log) {
        var read = log.read(0, 3, 1 << 20, true);
        assertThat(log.transactions().abortedIn(read, 3))
                .containsExactly(new AbortedTransaction(ANNA, 0, 2, 3));
        read.slice().release();
    }
}
