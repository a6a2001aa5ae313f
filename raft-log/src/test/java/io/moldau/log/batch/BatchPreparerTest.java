package io.moldau.log.batch;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class BatchPreparerTest {
    private static final long NOW_MS = 1_000;
    private static final int MB = 1 << 20;
    private static final BatchPolicy AS_SENT = policy(MB, null);

    private final BufferDecoder decoder = new BufferDecoder(MB);
    private final Random random = new Random(1);

    static List<Compression> codecs() {
        return List.of(
                Compression.gzip().build(),
                Compression.snappy().build(),
                Compression.lz4().build(),
                Compression.zstd().build());
    }

    private static BatchPolicy policy(int maxBytes, Compression codec) {
        var rules =
                new BatchRules(
                        false,
                        false,
                        Long.MAX_VALUE,
                        Long.MAX_VALUE,
                        maxBytes,
                        false,
                        DecompressionLimits.NONE);
        return new BatchPolicy(rules, codec, 0);
    }

    private TestBatches batch(Compression codec, int records) {
        var batch = TestBatches.batch().compressed(codec);
        for (int i = 0; i < records; i++) {
            batch.record("a value that compresses well, but for " + random.nextLong());
        }
        return batch;
    }

    private PreparedBatch tryPrepare(ByteBuffer batch, BatchPolicy policy) {
        return BatchPreparer.tryPrepare(batch, policy, NOW_MS, decoder, Long.MAX_VALUE, null);
    }

    @ParameterizedTest
    @MethodSource("codecs")
    void theDecoderReadsWhatKafkaWrites(Compression codec) {
        for (int records : new int[] {1, 100, 8_000}) {
            var builder = batch(codec, records);
            for (var batch : List.of(builder.build(), builder.buildDirect())) {
                assertThat(tryPrepare(batch, AS_SENT))
                        .isEqualTo(
                                new PreparedBatch(AS_SENT, null, null, 999 + records, null, null));
            }
        }
    }

    @ParameterizedTest
    @MethodSource("codecs")
    void theDecoderDoesNotChangeTheResultOfACorruptBatch(Compression codec) {
        var valid = List.of(batch(codec, 1).build(), batch(codec, 30).build());
        for (int i = 0; i < 3_000; i++) {
            var original = valid.get(i % 2);
            int size = original.remaining() + (i % 5 == 0 ? random.nextInt(-12, 12) : 0);
            var batch = ByteBuffer.allocate(size);
            batch.put(0, original, 0, Math.min(size, original.remaining()));
            BatchLayout.putSizeBytes(batch, 0, size);
            if (size == original.remaining()) {
                batch.put(random.nextInt(BatchLayout.HEADER_BYTES, size), (byte) random.nextInt());
            }
            BatchLayout.updateCrc(batch, 0, size);

            assertThat(PreparationCost.of(batch, AS_SENT).decompresses()).isTrue();
            assertThat(BatchPreparer.prepare(batch, AS_SENT, NOW_MS, decoder))
                    .as("input %s", i)
                    .isEqualTo(BatchPreparer.prepare(batch, AS_SENT, NOW_MS, null));
        }
    }

    @ParameterizedTest
    @MethodSource("codecs")
    void aBoundedAttemptGivesUpOnABatchThatExpandsBeyondTheDecoder(Compression codec) {
        var batch = TestBatches.batch().compressed(codec).record("x".repeat(2 * MB)).build();

        assertThat(tryPrepare(batch, AS_SENT)).isNull();
        assertThat(BatchPreparer.prepare(batch, AS_SENT, NOW_MS, decoder).recordsError()).isNull();
    }

    @ParameterizedTest
    @MethodSource("codecs")
    void theDecoderDoesNotBypassTheDecompressionLimits(Compression codec) {
        var limits = new DecompressionLimits(1000, 2000);
        var rules = new BatchRules(false, false, Long.MAX_VALUE, Long.MAX_VALUE, MB, false, limits);

        var prepared =
                BatchPreparer.prepare(
                        batch(codec, 100).build(),
                        new BatchPolicy(rules, null, 0),
                        NOW_MS,
                        decoder);

        assertThat(prepared.recordsError().message()).contains("max.decompressed.batch.bytes 2000");
    }

    @ParameterizedTest
    @MethodSource("codecs")
    void theHeadersTellTheSizeOfTheRecords(Compression codec) {
        var builder = batch(codec, 10_000);
        var size = PayloadSize.of(builder.build());
        int actual =
                builder.compressed(Compression.NONE).build().remaining() - BatchLayout.HEADER_BYTES;

        assertThat(size.bytesMax()).isGreaterThanOrEqualTo(actual);
        assertThat(size.expectedBytes()).isBetween(actual * 3L / 4, actual * 5L / 4);
    }

    @Test
    void aZstdWindowCountsOnlyAsFarAsTheRecordsCanFillIt() {
        var zstd = Compression.zstd().build();
        var small = withLargestWindow(batch(zstd, 100).build());
        var large =
                withLargestWindow(
                        TestBatches.batch().compressed(zstd).record("x".repeat(8 * MB)).build());

        assertThat(PreparationCost.of(small, AS_SENT).decodeBytes()).isLessThan(MB);
        assertThat(PreparationCost.of(large, AS_SENT).decodeBytes()).isBetween(8L * MB, 9L * MB);
    }

    private static ByteBuffer withLargestWindow(ByteBuffer batch) {
        return batch.put(BatchLayout.HEADER_BYTES + 5, (byte) (17 << 3));
    }

    @ParameterizedTest
    @MethodSource("codecs")
    void rewritesABatchInTheTopicsCodec(Compression codec) {
        var builder = batch(codec, 2_000);
        var policy = policy(MB, Compression.NONE);

        var decoded = tryPrepare(builder.build(), policy);
        var streamed = BatchPreparer.prepare(builder.build(), policy, NOW_MS, null);

        assertThat(decoded.rewritten())
                .isEqualTo(streamed.rewritten())
                .isEqualTo(builder.compressed(Compression.NONE).build());
    }

    @Test
    void countsARewrittenBatchThatIsTooLargeWithoutKeepingIt() {
        var builder = batch(Compression.zstd().build(), 5_000);

        var prepared =
                BatchPreparer.prepare(
                        builder.build(), policy(100_000, Compression.NONE), NOW_MS, null);

        assertThat(prepared.memoryBytes()).isZero();
        assertThat(prepared.rewriteError())
                .isEqualTo(
                        BatchValidator.tooLarge(
                                builder.compressed(Compression.NONE).build().remaining(), 100_000));
    }

    @Test
    void theLogDecidesWhetherABatchMayBeTransactional() {
        var batch = batch(Compression.lz4().build(), 1).producer(7, 0, 0).transactional().build();

        var prepared = tryPrepare(batch, AS_SENT);

        assertThat(prepared.validationError(batch, true)).isNull();
        assertThat(prepared.validationError(batch, false).error())
                .isEqualTo(Errors.INVALID_TXN_STATE);
    }
}
