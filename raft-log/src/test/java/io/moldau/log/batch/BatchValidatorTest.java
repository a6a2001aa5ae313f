package io.moldau.log.batch;

import static io.moldau.log.batch.TestBatches.batch;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class BatchValidatorTest {
    private static final long NOW_MS = 1_000_000_000;
    private static final BatchRules PERMISSIVE_RULES =
            new BatchRules(
                    false,
                    false,
                    Long.MAX_VALUE,
                    Long.MAX_VALUE,
                    1 << 20,
                    false,
                    DecompressionLimits.NONE);

    private final BatchValidator validator = new BatchValidator();

    static List<Compression> codecs() {
        return List.of(
                Compression.NONE,
                Compression.gzip().build(),
                Compression.snappy().build(),
                Compression.lz4().build(),
                Compression.zstd().build());
    }

    private BatchValidationError check(ByteBuffer batch) {
        return validator.check(batch, PERMISSIVE_RULES, NOW_MS);
    }

    private void assertRejected(ByteBuffer batch, Errors error) {
        var rejection = check(batch);
        assertThat(rejection).isNotNull();
        assertThat(rejection.error()).isEqualTo(error);
    }

    /// Recomputes the CRC of a modified batch, so that only the modification can cause a rejection.
    private static ByteBuffer withValidCrc(ByteBuffer batch) {
        BatchLayout.updateCrc(batch, 0, batch.remaining());
        return batch;
    }

    @ParameterizedTest
    @MethodSource("codecs")
    void acceptsBatchesFromTheKafkaProducer(Compression codec) {
        // given
        var batch =
                batch().compressed(codec)
                        .record(5, null, null)
                        .record(9, "key", "x".repeat(100_000))
                        .record(7, "", "", new RecordHeader("h", new byte[300]))
                        .record(8, "k", "v", new RecordHeader("null", null))
                        .build();

        // when
        var rejection = check(batch);

        // then
        assertThat(rejection).isNull();
        assertThat(validator.maxTimestampMs()).isEqualTo(9);
    }

    @Test
    void acceptsAValueThatEndsAtTheReaderWindowBoundary() {
        for (int size = 16_300; size < 16_400; size++) {
            assertThat(check(batch().record("x".repeat(size)).build())).isNull();
            var header = new RecordHeader("h", new byte[size]);
            assertThat(check(batch().record(1, "k", "v", header).build())).isNull();
        }
    }

    @Test
    void rejectsAnEmptyBuffer() {
        assertRejected(ByteBuffer.allocate(0), Errors.INVALID_RECORD);
    }

    @ParameterizedTest
    @ValueSource(bytes = {0, 1})
    void rejectsOldFormats(byte magic) {
        assertRejected(batch().records(1).build().put(16, magic), Errors.INVALID_RECORD);
    }

    @ParameterizedTest
    @ValueSource(bytes = {-1, 3, 127})
    void rejectsUnknownFormats(byte magic) {
        assertRejected(batch().records(1).build().put(16, magic), Errors.CORRUPT_MESSAGE);
    }

    @Test
    void rejectsEveryTruncation() {
        // given
        var whole = batch().records(3).build();

        for (int length = 0; length < whole.remaining(); length++) {
            // when
            var rejection = check(whole.slice(0, length));

            // then
            assertThat(rejection).as("length %s", length).isNotNull();
            assertThat(rejection.error()).isEqualTo(Errors.INVALID_RECORD);
        }
    }

    @Test
    void rejectsMultipleBatches() {
        // given
        var one = batch().records(1).build();
        var two = ByteBuffer.allocate(2 * one.remaining()).put(one.duplicate()).put(one).flip();

        // then
        assertRejected(two, Errors.INVALID_RECORD);
    }

    @ParameterizedTest
    @ValueSource(ints = {Integer.MIN_VALUE, -1, 0, 48})
    void rejectsInvalidSizes(int length) {
        assertRejected(batch().records(1).build().putInt(8, length), Errors.CORRUPT_MESSAGE);
    }

    @Test
    void rejectsASizeBeyondTheBuffer() {
        assertRejected(
                batch().records(1).build().putInt(8, Integer.MAX_VALUE), Errors.INVALID_RECORD);
    }

    @Test
    void rejectsEverySingleBitFlipCoveredByTheCrc() {
        // given
        var good = batch().records(2).build();

        for (int at = 17; at < good.remaining(); at++) {
            for (int bit = 0; bit < 8; bit++) {
                // when
                var bad = ByteBuffer.allocate(good.remaining()).put(good.duplicate()).flip();
                bad.put(at, (byte) (bad.get(at) ^ 1 << bit));

                // then
                assertRejected(bad, Errors.CORRUPT_MESSAGE);
            }
        }
    }

    /// As in Kafka 4.4.0: a value of 993 bytes makes a record of 1,000, and uncompressed records
    /// are exempt.
    @ParameterizedTest
    @MethodSource("codecs")
    void limitsTheSizeOfADecompressedRecord(Compression codec) {
        var rules = rulesWith(new DecompressionLimits(1000, Long.MAX_VALUE));

        var atLimit =
                validator.check(
                        batch().compressed(codec).record(NOW_MS, null, "x".repeat(993)).build(),
                        rules,
                        NOW_MS);
        var above =
                validator.check(
                        batch().compressed(codec).record(NOW_MS, null, "x".repeat(994)).build(),
                        rules,
                        NOW_MS);

        assertThat(atLimit).isNull();
        if (codec.equals(Compression.NONE)) {
            assertThat(above).isNull();
        } else {
            assertThat(above.error()).isEqualTo(Errors.INVALID_RECORD);
            assertThat(above.message()).contains("max.decompressed.message.bytes 1000");
        }
    }

    @Test
    void limitsTheSizeOfADecompressedBatch() {
        var batch = batch().compressed(Compression.gzip().build()).records(1000).build();

        var rejection =
                validator.check(batch, rulesWith(new DecompressionLimits(1000, 2000)), NOW_MS);

        assertThat(rejection.error()).isEqualTo(Errors.MESSAGE_TOO_LARGE);
        assertThat(rejection.message()).contains("max.decompressed.batch.bytes 2000");
    }

    private static BatchRules rulesWith(DecompressionLimits limits) {
        return new BatchRules(false, false, Long.MAX_VALUE, Long.MAX_VALUE, 1 << 20, false, limits);
    }

    @Test
    void rejectsABatchThatIsTooLarge() {
        // given
        var batch = batch().record("x".repeat(1000)).build();
        var rules =
                new BatchRules(
                        false,
                        false,
                        Long.MAX_VALUE,
                        Long.MAX_VALUE,
                        1000,
                        false,
                        DecompressionLimits.NONE);

        // when
        var rejection = validator.check(batch, rules, NOW_MS);

        // then
        assertThat(rejection.error()).isEqualTo(Errors.MESSAGE_TOO_LARGE);
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 0, 2, 4, Integer.MAX_VALUE})
    void rejectsAWrongRecordCount(int count) {
        var batch = withValidCrc(batch().records(3).build().putInt(57, count));
        assertRejected(batch, Errors.INVALID_RECORD);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 4, Integer.MAX_VALUE})
    void rejectsAWrongRecordCountThatMatchesTheLastOffsetDelta(int count) {
        var batch = batch().records(3).build().putInt(57, count).putInt(23, count - 1);
        assertRejected(withValidCrc(batch), Errors.INVALID_RECORD);
    }

    @Test
    void rejectsControlRecords() {
        var batch = batch().records(1).build();
        BatchLayoutTest.setAttribute(batch, BatchLayout.CONTROL_FLAG);
        assertRejected(withValidCrc(batch), Errors.INVALID_RECORD);
    }

    @Test
    void rejectsTransactionalBatchesOutsideATransaction() {
        var batch = batch().producer(1, 0, 0).transactional().records(1).build();
        assertRejected(batch, Errors.INVALID_TXN_STATE);
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 6, 7})
    void rejectsUnknownCodecs(int codec) {
        var batch = batch().records(1).build();
        BatchLayoutTest.setAttribute(batch, codec);
        assertRejected(withValidCrc(batch), Errors.UNSUPPORTED_COMPRESSION_TYPE);
    }

    @Test
    void rejectsAProducerIdWithoutSequence() {
        var batch = batch().records(1).build().putLong(43, 7);
        assertRejected(withValidCrc(batch), Errors.INVALID_RECORD);
    }

    @Test
    void rejectsLogAppendTimeSetByTheProducer() {
        var batch = batch().records(1).build();
        BatchLayoutTest.setAttribute(batch, BatchLayout.APPEND_TIME_FLAG);
        assertRejected(withValidCrc(batch), Errors.INVALID_TIMESTAMP);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void rejectsAPayloadThatCannotBeDecompressed(int codec) {
        var batch = batch().record("not compressed at all".repeat(10)).build();
        BatchLayoutTest.setAttribute(batch, codec);
        assertRejected(withValidCrc(batch), Errors.INVALID_RECORD);
    }

    @Test
    void rejectsSnappyFramesThatDeclareHalfAGigabyte() {
        // given
        var batch = batch().compressed(Compression.snappy().build()).records(50).build();

        // when
        batch.putInt(61 + 16, 0x1fffffff);

        // then
        assertRejected(withValidCrc(batch), Errors.INVALID_RECORD);
    }

    @Test
    void rejectsEveryChangeOfARecordLengthField() {
        // given
        var good = batch().record(1_000, "k", "v").build();
        int lengthAt = 61;
        int keyLengthAt = lengthAt + 4;
        int valueLengthAt = keyLengthAt + 2;
        int headerCountAt = valueLengthAt + 2;

        for (int at : new int[] {lengthAt, keyLengthAt, valueLengthAt, headerCountAt}) {
            for (int value = 0; value < 256; value++) {
                // when
                var bad = ByteBuffer.allocate(good.remaining()).put(good.duplicate()).flip();
                if (bad.get(at) == (byte) value) {
                    continue;
                }
                bad.put(at, (byte) value);

                // then
                assertRejected(withValidCrc(bad), Errors.INVALID_RECORD);
            }
        }
    }

    @Test
    void rejectsNonConsecutiveOffsetDeltas() {
        // given
        var batch = batch().record(1_000, "k", "v").build();

        // when
        batch.put(61 + 3, (byte) 2); // Zigzag for 1.

        // then
        assertRejected(withValidCrc(batch), Errors.INVALID_RECORD);
    }

    @Test
    void rejectsUnterminatedVarints() {
        // given
        var batch = batch().record("x".repeat(40)).build();

        // when
        for (int at = 61; at < 61 + 12; at++) {
            batch.put(at, (byte) 0x80);
        }

        // then
        assertRejected(withValidCrc(batch), Errors.INVALID_RECORD);
    }

    @Test
    void reportsEachRecordWithoutAKeyOnACompactedTopic() {
        // given
        var rules =
                new BatchRules(
                        true,
                        false,
                        Long.MAX_VALUE,
                        Long.MAX_VALUE,
                        1 << 20,
                        false,
                        DecompressionLimits.NONE);
        var batch = batch().record(1, "k", "v").record(1, null, "v").record(1, null, "v").build();

        // when
        var rejection = validator.check(batch, rules, NOW_MS);

        // then
        assertThat(rejection.error()).isEqualTo(Errors.INVALID_RECORD);
        assertThat(rejection.records())
                .extracting(BatchValidationError.RecordError::index)
                .containsExactly(1, 2);
    }

    @Test
    void reportsEachRecordWithAnOutOfRangeTimestamp() {
        // given
        var rules = new BatchRules(false, false, 100, 10, 1 << 20, false, DecompressionLimits.NONE);
        var batch =
                batch().record(NOW_MS - 101, "k", "old")
                        .record(NOW_MS - 100, "k", "just right")
                        .record(NOW_MS + 10, "k", "just right")
                        .record(NOW_MS + 11, "k", "early")
                        .record(-1, "k", "none")
                        .build();

        // when
        var rejection = validator.check(batch, rules, NOW_MS);

        // then
        assertThat(rejection.error()).isEqualTo(Errors.INVALID_TIMESTAMP);
        assertThat(rejection.records())
                .extracting(BatchValidationError.RecordError::index)
                .containsExactly(0, 3);
    }

    @Test
    void ignoresProducerTimestampsWithLogAppendTime() {
        // given
        var rules = new BatchRules(false, true, 100, 10, 1 << 20, false, DecompressionLimits.NONE);

        // when
        var rejection = validator.check(batch().record(5, "k", "v").build(), rules, NOW_MS);

        // then
        assertThat(rejection).isNull();
    }

    @Test
    void acceptsAValidBatchAfterAnInvalidOne() {
        // given
        var broken = batch().compressed(Compression.lz4().build()).records(100).build();
        var good = batch().compressed(Compression.lz4().build()).records(100).build();
        broken.putInt(57, 99).putInt(23, 98);

        // when
        assertRejected(withValidCrc(broken), Errors.INVALID_RECORD);

        // then
        assertThat(check(good)).isNull();
    }
}
