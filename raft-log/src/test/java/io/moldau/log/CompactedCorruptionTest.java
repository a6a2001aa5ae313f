package io.moldau.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.env.Disk;
import io.moldau.env.sim.SimDisk;
import io.moldau.log.batch.BatchLayout;
import io.moldau.log.batch.TestBatches;
import io.moldau.log.segment.CorruptLogException;
import io.moldau.log.segment.LogCorruption;
import io.moldau.log.segment.SegmentNames;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests corruption that looks like the work of compaction.
class CompactedCorruptionTest {
    private static final LogConfig CONFIG =
            LogConfig.defaults()
                    .with("cleanup.policy", "compact")
                    .with("min.cleanable.dirty.ratio", "0");
    private static final int BATCH_BYTES = TestBatches.batchOf(3).remaining();
    private static final int BATCHES = 400;

    /// The distance between the base offsets of two batches.
    private static final int STEP = 16;

    private static final int END = (BATCHES - 1) * STEP + 3;
    private static final int DAMAGED_BATCH = 300;

    private final SimDisk disk = new SimDisk(1);
    private final LogFixture fixture = new LogFixture(Path.of("/sim"), disk, CONFIG);

    enum Damage {
        OFFSET_MOVED_UP,
        OFFSET_MOVED_DOWN,
        LAST_BATCHES_LOST,
        ALL_BATCHES_LOST,
        NEXT_SEGMENT_LOST
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    private void replicate(long offset) {
        var batch = TestBatches.batchOf(3);
        BatchLayout.putOffsetAndEpoch(batch, 0, offset, LogFixture.EPOCH);
        fixture.log.append(batch, AppendMode.REPLICA, LogFixture.EPOCH, fixture.clock.wallMs());
    }

    private void replicateCompactedBatches() {
        for (int i = 0; i < BATCHES; i++) {
            replicate((long) i * STEP);
        }
    }

    private void fillThreeSegments() {
        replicateCompactedBatches();
        for (int i = 0; i < 2; i++) {
            fixture.log.roll();
            replicate(fixture.log.logEndOffset());
        }
        TestLogs.flush(fixture.log);
    }

    private Path segment(long baseOffset) {
        return fixture.partitionDirectory().resolve(SegmentNames.of(baseOffset, SegmentNames.LOG));
    }

    private void overwriteBaseOffset(int position, long offset) throws IOException {
        try (var file = disk.open(segment(0))) {
            file.write(ByteBuffer.allocate(8).putLong(0, offset), position);
        }
    }

    private void cutFirstSegment(long sizeBytes) throws IOException {
        try (var file = disk.open(segment(0))) {
            file.truncate(sizeBytes);
        }
    }

    private void restartWith(Damage damage) throws IOException {
        fixture.close();
        int position = DAMAGED_BATCH * BATCH_BYTES;
        switch (damage) {
            case OFFSET_MOVED_UP -> overwriteBaseOffset(position, DAMAGED_BATCH * STEP + 4);
            case OFFSET_MOVED_DOWN -> overwriteBaseOffset(position, DAMAGED_BATCH * STEP - 4);
            case LAST_BATCHES_LOST -> cutFirstSegment(position);
            case ALL_BATCHES_LOST -> cutFirstSegment(0);
            case NEXT_SEGMENT_LOST -> disk.delete(segment(END));
        }
        fixture.open();
    }

    private void readAsFollower() {
        for (long offset = 0; offset < fixture.log.logEndOffset(); ) {
            var batches = fixture.log.readWhole(offset, 1 << 20);
            batches.slice().release();
            offset = batches.nextOffset();
        }
    }

    private @Nullable LogCorruption scrubFirstSegment() {
        try (var ticket = fixture.log.scrubber().begin(0)) {
            while (ticket.read(1000)) {
                // Read in small steps.
            }
            return fixture.log.scrubber().complete(ticket);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aConsumerReceivesOnlyAPrefixOfTheRecords(Damage damage) throws IOException {
        // given
        fillThreeSegments();
        var written = fixture.values(0);
        restartWith(damage);

        // when
        var received = new ArrayList<String>();
        assertThatThrownBy(() -> consumeInto(received)).isInstanceOf(CorruptLogException.class);

        // then
        assertThat(received).isEqualTo(written.subList(0, received.size()));
        assertThat(received.size() > 3 * 200).isEqualTo(damage != Damage.ALL_BATCHES_LOST);
    }

    private void consumeInto(List<String> received) {
        for (long offset = 0; offset < fixture.log.logEndOffset(); ) {
            var read = fixture.log.read(offset, Long.MAX_VALUE, 7 * BATCH_BYTES, true);
            received.addAll(TestBatches.values(LogFixture.bytes(read)));
            offset = Long.parseLong(received.getLast().replaceFirst("=.*", "")) + 1;
        }
    }

    @ParameterizedTest
    @EnumSource
    void aFollowerDoesNotReceiveTheDamage(Damage damage) throws IOException {
        fillThreeSegments();
        restartWith(damage);

        assertThatThrownBy(this::readAsFollower).isInstanceOf(CorruptLogException.class);
    }

    @ParameterizedTest
    @EnumSource
    void compactionDoesNotHideTheDamage(Damage damage) throws IOException {
        fillThreeSegments();
        restartWith(damage);

        assertThatThrownBy(() -> CompactionTestUtils.clean(fixture))
                .isInstanceOf(CorruptLogException.class);
    }

    @ParameterizedTest
    @EnumSource
    void aScrubFindsTheOffsetFromWhichReplicationRepairsTheLog(Damage damage) throws IOException {
        // given
        fillThreeSegments();
        var written = fixture.values(0);
        restartWith(damage);

        // when
        var corruption = scrubFirstSegment();
        assertThat(corruption).isNotNull();
        fixture.log.truncateTo(fixture.log.scrubber().validEndBefore(corruption));

        // then
        var kept = fixture.values(0);
        assertThat(kept).isEqualTo(written.subList(0, kept.size()));
        assertThat(fixture.log.sizeBytes()).isEqualTo(kept.size() / 3L * BATCH_BYTES);
    }

    @Test
    void aFetchDoesNotSkipABatchThatHasMovedBelowItsOffset() throws IOException {
        fillThreeSegments();
        restartWith(Damage.OFFSET_MOVED_DOWN);

        assertThatThrownBy(() -> fixture.log.read(DAMAGED_BATCH * STEP, Long.MAX_VALUE, 1, true))
                .isInstanceOf(CorruptLogException.class);
    }

    @Test
    void detectsAMovedOffsetInTheActiveSegment() throws IOException {
        replicateCompactedBatches();
        restartWith(Damage.OFFSET_MOVED_UP);

        assertThatThrownBy(() -> fixture.values(0)).isInstanceOf(CorruptLogException.class);
    }

    @Test
    void detectsAMovedOffsetInASegmentThatCompactionHasWritten() throws IOException {
        // given
        fixture.append(5, 3);
        fixture.log.roll();
        CompactionTestUtils.clean(fixture);
        long lastBatch = disk.size(segment(0)) - BATCH_BYTES;

        // when
        overwriteBaseOffset((int) lastBatch, 8);

        // then
        assertThatThrownBy(() -> fixture.log.read(0, Long.MAX_VALUE, 1 << 20, true))
                .isInstanceOf(CorruptLogException.class);
    }

    @Test
    void aFetchFromTheMiddleOfABatchWithACorruptLastOffsetFails() {
        // given
        replicateCompactedBatches();

        // when
        disk.flip(segment(0), DAMAGED_BATCH * BATCH_BYTES + 26, 2); // Its delta becomes 0.

        // then
        assertThatThrownBy(
                        () -> fixture.log.read(DAMAGED_BATCH * STEP + 1, Long.MAX_VALUE, 1, true))
                .isInstanceOf(CorruptLogException.class);
    }

    /// Appends the offsets 0 to 14 in five batches, and flips a bit in the header of the second.
    private void raiseOffsetsOfSecondBatch(int headerByte, int bit) {
        fixture.append(5, 3);
        disk.flip(segment(0), BATCH_BYTES + headerByte, bit);
    }

    /// Bytes 6 and 7 are in the base offset, and bytes 25 and 26 are in the last offset delta.
    @ParameterizedTest
    @CsvSource({"6, 16", "7, 4", "25, 16", "26, 1"})
    void aTruncationDoesNotRemoveAnEarlierBatchWhoseOffsetsAreTooHigh(int headerByte, int bit) {
        raiseOffsetsOfSecondBatch(headerByte, bit);

        assertThatThrownBy(() -> fixture.log.truncateTo(6)).isInstanceOf(CorruptLogException.class);
        assertThat(fixture.log.sizeBytes()).isEqualTo(5L * BATCH_BYTES);
        assertThatThrownBy(() -> fixture.log.truncationPoint(6))
                .isInstanceOf(CorruptLogException.class);
    }

    @Test
    void aTruncationDoesNotHideAMovedOffsetBeforeIt() throws IOException {
        fillThreeSegments();
        restartWith(Damage.OFFSET_MOVED_UP);

        assertThatThrownBy(() -> fixture.log.truncateTo((BATCHES - 1) * STEP))
                .isInstanceOf(CorruptLogException.class);
    }

    /// Kafka indexes a compacted batch by its last remaining record, and a flipped bit may raise an
    /// entry.
    @ParameterizedTest
    @ValueSource(ints = {-1, 1 << 20})
    void aTruncationDoesNotDependOnTheOffsetIndex(int error) throws IOException {
        // given
        fillThreeSegments();
        fixture.close();
        var name = SegmentNames.of(0, SegmentNames.OFFSET_INDEX);
        var entries = ByteBuffer.allocate(5 * 8);
        try (var file = disk.open(fixture.partitionDirectory().resolve(name))) {
            file.read(entries, 0);
            file.write(ByteBuffer.allocate(4).putInt(0, entries.getInt(3 * 8) + error), 3 * 8);
        }
        fixture.open();
        int keptBatches = entries.getInt(4 * 8) / STEP + 2;

        // when
        fixture.log.truncateTo((long) keptBatches * STEP);

        // then
        assertThat(fixture.log.sizeBytes()).isEqualTo((long) keptBatches * BATCH_BYTES);
    }

    @Test
    void aRecoveryDoesNotKeepABatchThatHasMovedOverItsSuccessor() {
        // given
        fixture.append(5, 3);
        TestLogs.flush(fixture.log);
        fixture.directory().checkpoint();
        disk.flip(segment(0), 3 * BATCH_BYTES + 7, 4); // Its base offset 9 becomes 13.

        // when
        fixture.reopenAfterKill();

        // then
        assertThat(fixture.log.logEndOffset()).isEqualTo(9);
        assertThat(fixture.values(0)).hasSize(9);
    }

    @Test
    void aTruncationDoesNotRemoveAnEarlierBatchThatHasMovedWithinAGap() throws IOException {
        fillThreeSegments();
        restartWith(Damage.OFFSET_MOVED_UP);

        assertThatThrownBy(() -> fixture.log.truncateTo(DAMAGED_BATCH * STEP + 3))
                .isInstanceOf(CorruptLogException.class);
    }

    @Test
    void aRepairBeginsAtTheCorruptBatchIfAReadOfALaterOffsetHasFoundIt() {
        // given
        raiseOffsetsOfSecondBatch(25, 16);
        var corruption = new LogCorruption(segment(0), BATCH_BYTES, 6, -1, "wrong last offset");

        // when
        fixture.log.truncateTo(fixture.log.scrubber().validEndBefore(corruption));

        // then
        assertThat(fixture.log.logEndOffset()).isEqualTo(3);
        assertThat(fixture.values(0)).hasSize(3);
    }

    /// Kafka and earlier releases delete such files when they load a log.
    private void loadWithAnotherProgram() {
        disk.list(fixture.partitionDirectory()).stream()
                .filter(name -> name.endsWith(".cleaned"))
                .forEach(name -> disk.delete(fixture.partitionDirectory().resolve(name)));
    }

    @Test
    void acceptsASegmentThatAnotherProgramHasCompacted() throws IOException {
        // given
        fillThreeSegments();
        loadWithAnotherProgram();

        // when
        restartWith(Damage.LAST_BATCHES_LOST);

        // then
        assertThat(fixture.values(0)).hasSize(3 * (DAMAGED_BATCH + 2));
        assertThat(scrubFirstSegment()).isNull();
    }

    @Test
    void aScrubProtectsASegmentThatAnotherProgramHasWritten() throws IOException {
        // given
        fillThreeSegments();
        loadWithAnotherProgram();
        fixture.reopenCleanly();

        // when
        assertThat(scrubFirstSegment()).isNull();
        restartWith(Damage.OFFSET_MOVED_UP);

        // then
        assertThatThrownBy(() -> fixture.values(0)).isInstanceOf(CorruptLogException.class);
    }

    @Test
    void aDamagedChecksumFileIsNoCorruptionOfTheRecords() {
        fillThreeSegments();
        var written = fixture.values(0);
        var file = fixture.partitionDirectory().resolve(SegmentNames.of(0, ".checksums"));

        for (int position = 0; position < disk.size(file); position++) {
            disk.flip(file, position, 4);
            assertThat(fixture.values(0)).isEqualTo(written);
            disk.flip(file, position, 4);
        }

        assertThat(disk.size(file)).isPositive();
    }

    @Test
    void aChecksumFileThatCannotBeOpenedIsNoCorruptionOfTheRecords() {
        // given
        fillThreeSegments();
        fixture.close();
        InvocationHandler withoutDescriptors =
                (_, method, arguments) -> {
                    if (method.getName().equals("open")
                            && arguments[0].toString().endsWith(".checksums")) {
                        throw new UncheckedIOException(new IOException("Too many open files"));
                    }
                    return method.invoke(disk, arguments);
                };
        var failing =
                (Disk)
                        Proxy.newProxyInstance(
                                Disk.class.getClassLoader(),
                                new Class<?>[] {Disk.class},
                                withoutDescriptors);

        // when
        try (var reopened = new LogFixture(Path.of("/sim"), failing, CONFIG)) {
            var corruption = reopened.log.findCorruptionNear(STEP, 1 << 20);

            // then
            assertThat(corruption).isNull();
        }
        fixture.open();
    }

    @Test
    void aCutStaysValidIfItsSegmentIsRemovedDuringTheComparison() {
        // given
        fillThreeSegments();
        var cut = LogCut.of(fixture.log, 0);
        var part = cut.parts().getFirst();

        // when
        fixture.log.segments.first().file().abandon();
        disk.rename(segment(0), Path.of("/sim/removed"));

        // then
        assertThat(part.headers().verify(0, part.sizeBytes())).isNull();
        cut.release();
    }

    @Test
    void otherRecordsMayReplaceTruncatedOnes() {
        // given
        fillThreeSegments();

        // when
        fixture.log.truncateTo(10 * STEP + 3);
        replicate(10 * STEP + 5);
        TestLogs.flush(fixture.log);
        fixture.reopenAfterKill();

        // then
        assertThat(fixture.values(0)).hasSize(3 * 12);
    }
}
