package io.moldau.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.env.Clock;
import io.moldau.env.sim.DiskFault;
import io.moldau.env.sim.SimDisk;
import io.moldau.log.batch.TestBatches;
import io.moldau.log.batch.TxnEndMarker;
import io.moldau.log.directory.LogDirectory;
import io.moldau.log.segment.AbortedTransaction;
import io.moldau.log.segment.PooledFile;
import java.nio.file.Path;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/// Tests what happens to a log while a flush is in progress.
class UnfinishedFlushTest {
    private static final Path ROOT = Path.of("/sim/log");
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final Uuid TOPIC = new Uuid(0, 7);
    private static final long ANNA = 100;

    private static LogDirectory directory(SimDisk disk) {
        return LogDirectory.open(ROOT, disk, Clock.system(), 10);
    }

    /// Otherwise `read_committed` consumers would receive aborted records.
    @Property(tries = 50)
    void transactionIndexSurvivesCrashAfterCleanShutdown(@ForAll long seed) throws Exception {
        // given
        var disk = new SimDisk(seed).with(DiskFault.REORDERED_WRITES).mount(ROOT);
        var directory = directory(disk);
        var log = directory.openLog(ORDERS, TOPIC, LogConfig.defaults());
        long nowMs = System.currentTimeMillis();
        var batch = TestBatches.batch().timestamps(nowMs).producer(ANNA, 0, 0).transactional();
        log.append(batch.records(2).build(), AppendMode.TRANSACTION, 0, nowMs);
        log.appendMarker(new TxnEndMarker(ANNA, (short) 0, 1, false), 0, nowMs);

        // when
        log.beginFlush();
        directory.close();
        disk.crash();

        // then
        var again = directory(disk).openLog(ORDERS, TOPIC, LogConfig.defaults());
        var read = again.read(0, 3, 1 << 20, true);
        assertThat(again.transactions().abortedIn(read, 3))
                .containsExactly(new AbortedTransaction(ANNA, 0, 2, 3));
        read.slice().release();
    }

    /// A read that finds a corrupt batch deletes the indexes of its segment.
    @Example
    void flushSucceedsIfIndexesAreDeletedMeanwhile() throws Exception {
        // given
        var disk = new SimDisk(1).mount(ROOT);
        try (var directory = directory(disk)) {
            var config = LogConfig.defaults().with("segment.bytes", "16384");
            var log = directory.openLog(ORDERS, TOPIC, config);
            long nowMs = System.currentTimeMillis();
            for (int i = 0; i < 20; i++) {
                var batch = TestBatches.batch().timestamps(nowMs).records(100).build();
                log.append(batch, AppendMode.CLIENT, 0, nowMs);
            }
            var ticket = (FlushState.Ticket) log.beginFlush();
            var indexes = ticket.files().stream().filter(PooledFile::isRebuildable).toList();
            assertThat(indexes).isNotEmpty();

            // when
            indexes.forEach(PooledFile::remove);
            ticket.sync();
            log.completeFlush(ticket);

            // then
            assertThat(log.recoveryPoint()).isEqualTo(2_000);
        }
    }
}
