package io.moldau.log;

import static io.moldau.log.LogFixture.EPOCH;
import static io.moldau.log.LogFixture.ORDERS;
import static io.moldau.log.LogFixture.ORDERS_ID;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.env.MappedList;
import io.moldau.env.MemoryAccount;
import io.moldau.log.AppendResult.Appended;
import io.moldau.log.AppendResult.Duplicate;
import io.moldau.log.AppendResult.Rejected;
import io.moldau.log.batch.BatchLayout;
import io.moldau.log.batch.TestBatches;
import io.moldau.log.directory.LogDirectory;
import io.moldau.log.producer.ProducerMemory;
import io.moldau.log.producer.ProducerView;
import io.moldau.testing.LiveHeap;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProducerMemoryTest {
    private final LogFixture.ManualClock clock = new LogFixture.ManualClock();
    private final MemoryAccount account = new MemoryAccount(1 << 20);
    @TempDir Path root;
    private @Nullable String rejection;
    private LogDirectory directory;
    private PartitionLog log;

    @BeforeEach
    void open() {
        directory = LogDirectory.open(root, clock, 16);
        directory.setProducerMemory(new ProducerMemory(account, (_, _) -> rejection));
        log = directory.openLog(ORDERS, ORDERS_ID, LogConfig.defaults());
    }

    @AfterEach
    void close() {
        directory.close();
    }

    private ByteBuffer batch(long producerId, int sequence) {
        return TestBatches.batch()
                .timestamps(clock.wallMs())
                .producer(producerId, 0, sequence)
                .records(1)
                .build();
    }

    private AppendResult send(long producerId, int sequence) {
        return log.append(batch(producerId, sequence), AppendMode.CLIENT, EPOCH, clock.wallMs());
    }

    private void sendFrom(int producers, int sequence) {
        for (int id = 0; id < producers; id++) {
            send(id, sequence);
        }
    }

    @Test
    void aShortLivedProducerIsCountedWithLessThanFortyBytes() {
        // given
        int producers = 100_000;
        sendFrom(producers, 0);
        long countedBytes = account.usedBytes();

        // when
        long loadedBytes = LiveHeap.bytes();
        log.producers.truncateTo(log.logEndOffset());
        long freedBytes = loadedBytes - LiveHeap.bytes();

        // then
        assertThat(countedBytes / producers).isLessThan(40);
        assertThat(freedBytes).isBetween(countedBytes / 2, countedBytes * 3 / 2);
    }

    @Test
    void manyProducersAreListedAsOfTheCall() {
        sendFrom(5_000, 0);

        var listed = log.activeProducers();
        send(1_000_000, 0);

        assertThat(listed).isInstanceOf(MappedList.class).hasSize(5_000);
        assertThat(listed.stream().map(ProducerView::producerId).distinct()).hasSize(5_000);
    }

    @Test
    void aLargeSnapshotHasTheBatchesOfEveryProducer() {
        // given
        int producers = 3_000;
        for (int sequence = 0; sequence < 3; sequence++) {
            sendFrom(producers, sequence);
        }
        log.roll();
        log.advanceLogStart(log.logEndOffset());

        // when
        close();
        rejection = "full";
        open();

        // then
        for (int offset = 0; offset < 3 * producers; offset++) {
            assertThat(send(offset % producers, offset / producers))
                    .isEqualTo(new Duplicate(offset, offset, -1));
        }
        assertThat(account.usedBytes()).isPositive();
    }

    @Test
    void onlyANewProducerOfTheLeaderIsRejected() {
        // given
        send(1, 0);

        // when
        rejection = "full";

        // then
        assertThat(send(2, 0)).isEqualTo(Rejected.of(Errors.NOT_ENOUGH_REPLICAS, "full"));
        assertThat(send(1, 1)).isInstanceOf(Appended.class);
        var replicated = batch(3, 0);
        BatchLayout.putOffsetAndEpoch(replicated, replicated.position(), log.logEndOffset(), EPOCH);
        assertThat(log.append(replicated, AppendMode.REPLICA, EPOCH, clock.wallMs()))
                .isInstanceOf(Appended.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"close", "abandon", "delete", "trash", "truncate", "empty", "expire"})
    void theAccountReturnsToZero(String operation) {
        // given
        sendFrom(2_000, 0);
        assertThat(account.usedBytes()).isPositive();

        // when
        switch (operation) {
            case "close" -> directory.close();
            case "abandon" -> directory.abandonLog(log);
            case "delete" -> directory.deleteLog(log);
            case "trash" -> directory.moveToTrash(ORDERS, ORDERS_ID);
            case "truncate" -> log.truncateTo(0);
            case "empty" -> log.truncateFullyAndStartAt(5_000);
            default -> log.maintain(clock.wallMs() + log.config().producerIdExpirationMs(), 0);
        }

        // then
        assertThat(account.usedBytes()).isZero();
    }
}
