package io.moldau.broker.link.copy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.log.batch.BatchLayout;
import io.moldau.log.batch.TxnEndMarker;
import io.moldau.log.segment.AbortedTransaction;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;

class ReversePlanTest {
    private static final int PRODUCER = 9;

    /// A random log of plain batches, committed and aborted transactions, and gaps.
    private static final class RandomLog {
        final List<ByteBuffer> batches = new ArrayList<>();
        final List<AbortedTransaction> aborted = new ArrayList<>();
        final TreeMap<Long, String> visible = new TreeMap<>();
        long end;

        RandomLog(Random random) {
            for (int i = 0; i < 12; i++) {
                end += random.nextInt(5) == 0 ? random.nextInt(4) : 0;
                boolean isTransaction = random.nextBoolean();
                boolean isAborted = isTransaction && random.nextBoolean();
                long first = end;
                var records = new SimpleRecord[1 + random.nextInt(4)];
                for (int r = 0; r < records.length; r++, end++) {
                    var value = end + "x".repeat(random.nextInt(80));
                    records[r] = new SimpleRecord(end, value.getBytes(UTF_8));
                    if (!isAborted) {
                        visible.put(end, value);
                    }
                }
                Compression codec =
                        random.nextInt(4) == 0 ? Compression.gzip().build() : Compression.NONE;
                batches.add(
                        isTransaction
                                ? MemoryRecords.withTransactionalRecords(
                                                first, codec, PRODUCER, (short) 0, 0, 3, records)
                                        .buffer()
                                : MemoryRecords.withRecords(first, codec, 3, records).buffer());
                if (isTransaction) {
                    addMarker(first, isAborted);
                }
            }
        }

        private void addMarker(long first, boolean isAborted) {
            var marker = new TxnEndMarker(PRODUCER, (short) 0, 0, !isAborted).toBatch(1);
            BatchLayout.putOffsetAndEpoch(marker, 0, end, 3);
            batches.add(marker);
            if (isAborted) {
                aborted.add(new AbortedTransaction(PRODUCER, first, end, end + 1));
            }
            end++;
        }
    }

    @Test
    void givesEveryVisibleRecordItsOffsetAndWritesNoOther() {
        for (int seed = 0; seed < 200; seed++) {
            // given
            var random = new Random(seed);
            var log = new RandomLog(random);
            long from = random.nextLong(log.end);

            // when
            var steps =
                    ReversePlan.of(
                            TestBatches.local(TestBatches.concat(log.batches), log.aborted),
                            from,
                            1_000);

            // then
            var written = new TreeMap<Long, String>();
            long next = from;
            for (var step : steps) {
                if (step.batch() != null) {
                    for (var record : MemoryRecords.readableRecords(step.batch()).records()) {
                        assertThat(record.timestamp()).isEqualTo(next + record.offset());
                        written.put(next + record.offset(), Utils.utf8(record.value()));
                    }
                }
                next += step.count();
            }
            assertThat(written).as("seed %s", seed).isEqualTo(log.visible.tailMap(from));
            assertThat(next).as("seed %s", seed).isEqualTo(log.end);
        }
    }
}
