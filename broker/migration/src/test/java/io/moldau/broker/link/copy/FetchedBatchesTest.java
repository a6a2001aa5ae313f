package io.moldau.broker.link.copy;

import static io.moldau.broker.link.copy.TestBatches.batch;
import static io.moldau.broker.link.copy.TestBatches.concat;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.link.common.LinkException;
import io.moldau.log.batch.BatchLayout;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

class FetchedBatchesTest {
    @Test
    void dropsAPartialLastBatch() throws LinkException {
        var records = concat(List.of(batch(0, 1, "a"), batch(1, 1, "b")));

        var fetched = FetchedBatches.of(records.limit(records.limit() - 1), 0, -1);

        assertThat(fetched.bytes()).isEqualTo(batch(0, 1, "a"));
    }

    @Test
    void stopsBeforeABatchThatCannotBeCopied() throws LinkException {
        var fetched = FetchedBatches.of(concat(List.of(batch(0, 2, "a"), batch(1, 1, "b"))), 0, 2);

        assertThat(fetched.bytes()).isEqualTo(batch(0, 2, "a"));
    }

    @Test
    void findsOffsetsThatCompactionHasRemoved() throws LinkException {
        var records = concat(List.of(batch(3, 0, "a", "b"), batch(5, 0, "c")));

        assertThat(FetchedBatches.of(records, 3, 0).hasGaps()).isFalse();
        assertThat(FetchedBatches.of(records, 2, 0).hasGaps()).isTrue();
    }

    @Test
    void rejectsADecreasingLeaderEpoch() {
        assertThatThrownBy(() -> FetchedBatches.of(batch(1, 1, "b"), 1, 2))
                .hasMessageContaining("the leader epoch decreases at offset 1");
    }

    @Test
    void rejectsABatchThatOverlapsTheCopy() {
        assertThatThrownBy(() -> FetchedBatches.of(batch(3, 0, "a", "b"), 4, 0))
                .hasMessageContaining("starts at offset 3, but the copy ends at 4");
    }

    @Test
    void namesAnOldMessageFormat() {
        var old =
                MemoryRecords.withRecords(
                        (byte) 1, 8L, Compression.NONE, new SimpleRecord(new byte[1]));

        assertThatThrownBy(() -> FetchedBatches.of(old.buffer(), 8, -1))
                .hasMessageContaining("offset 8 has message format 1");
    }

    @Test
    void bridgesAGapThatASegmentCannotIndex() throws LinkException {
        var fetched = FetchedBatches.of(batch(1L << 32, 3, "a"), 10, 0);

        assertThat(BatchLayout.recordCount(fetched.bytes(), 0)).isZero();
        assertThat(BatchLayout.lastOffset(fetched.bytes(), 0))
                .isBetween(11L, (long) Integer.MAX_VALUE);
    }
}
