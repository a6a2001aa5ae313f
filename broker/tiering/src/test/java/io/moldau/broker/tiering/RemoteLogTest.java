package io.moldau.broker.tiering;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.objectstore.StoreException;
import io.moldau.broker.tiering.format.CorruptObjectException;
import io.moldau.broker.tiering.format.InvalidRecordsException;
import io.moldau.broker.tiering.format.LogDiscovery;
import io.moldau.broker.tiering.format.TimestampSearch;
import io.moldau.broker.tiering.offline.LogDownload;
import io.moldau.broker.tiering.offline.OffsetRange;
import io.moldau.broker.tiering.offline.StoredLog;
import io.moldau.log.TimestampOffset;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.machine.MetadataState;
import io.moldau.metadata.tier.TieredLogs;
import io.moldau.proto.backup.Backup;
import io.moldau.proto.backup.PinnedTopic;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Compares a remote log with a list of its segments and timestamps.
class RemoteLogTest {
    private final RemoteLogFixture fixture = new RemoteLogFixture();

    private static List<Long> randomRecords(Random random, long around) {
        return random.longs(2L * (1 + random.nextInt(6)), around, around + 200).boxed().toList();
    }

    /// Writes segments, with abandoned uploads and deletions of records in between.
    private void writeHistory(Random random, int segments) throws IOException {
        for (int i = 0; i < segments; i++) {
            while (random.nextInt(5) == 0) {
                fixture.upload(randomRecords(random, i), 0, _ -> {});
            }
            fixture.append(randomRecords(random, i));
            if (random.nextInt(60) == 0) {
                var log = fixture.log();
                fixture.moveStart(
                        random.nextInt(10) == 0
                                ? log.getEndOffset()
                                : random.nextLong(
                                        log.getStartOffset(),
                                        (log.getStartOffset() + log.getEndOffset()) / 2 + 1));
            }
        }
        fixture.append(randomRecords(random, segments));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void findsEverySegmentAndTimestamp(long seed) throws IOException {
        var random = new Random(seed);
        writeHistory(random, 300);
        var log = fixture.log();
        var reader = fixture.reader();

        assertThat(log.getStartEpoch()).isEqualTo(RemoteLogFixture.epochOf(log.getStartOffset()));
        for (var segment : fixture.committed) {
            if (segment.getEndOffset() > log.getStartOffset()) {
                assertThat(
                                reader.segmentAt(
                                        log,
                                        Math.max(log.getStartOffset(), segment.getStartOffset())))
                        .isEqualTo(segment);
                assertThat(reader.segmentAt(log, segment.getEndOffset() - 1)).isEqualTo(segment);
            }
        }
        for (int i = 0; i < 50; i++) {
            long end = random.nextLong(log.getStartOffset(), log.getEndOffset()) + 1;
            long timestampMs = random.nextInt(520);
            long largestMs =
                    LongStream.range(log.getStartOffset(), end)
                            .map(offset -> fixture.timestamps.get((int) offset))
                            .max()
                            .orElseThrow();
            var search = new TimestampSearch(reader, fixture.buffers, log, end);
            assertThat(search.firstAtOrAfter(timestampMs)).isEqualTo(first(timestampMs, end));
            assertThat(search.largest(timestampMs))
                    .isEqualTo(first(Math.max(timestampMs, largestMs), end));
        }
    }

    private Optional<TimestampOffset> first(long timestampMs, long end) {
        return LongStream.range(fixture.log().getStartOffset(), end)
                .mapToObj(offset ->
                        new TimestampOffset(
                                fixture.timestamps.get((int) offset),
                                offset,
                                RemoteLogFixture.epochOf(offset)))
                .filter(record -> record.timestampMs() >= timestampMs)
                .findFirst();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void sweepLeavesExactlyTheCommittedSegmentsFromWhichTheStateIsFoundAgain(long seed)
            throws IOException {
        var random = new Random(seed);
        writeHistory(random, 100);
        var old = fixture.log();
        writeHistory(random, 100);
        fixture.upload(randomRecords(random, 0), 0, _ -> {});
        var log = fixture.log();
        var reader = fixture.reader();

        new ObjectSweep(
                        reader,
                        new Leadership(log, 1),
                        new MetadataState().image(),
                        new LongAdder())
                .run(true);

        assertThat(fixture.store.objects.keySet())
                .containsExactlyElementsOf(
                        fixture.committed.stream()
                                .filter(segment -> segment.getEndOffset() > log.getStartOffset())
                                .map(segment -> reader.keyOf(log, segment))
                                .toList());
        var found = LogDiscovery.discover(reader, old);
        assertThat(found.toBuilder().setMaxTimestampMs(log.getMaxTimestampMs()).build())
                .isEqualTo(log);
    }

    @Test
    void sweepWithAnOldStateKeepsLaterSegmentsAndUploadsInFlight() throws IOException {
        fixture.append(List.of(1L, 2L));
        var old = fixture.log();
        fixture.append(List.of(3L, 4L));
        fixture.upload(List.of(5L, 6L), 0, _ -> {});
        fixture.upload(List.of(5L, 6L), 1, _ -> {});

        new ObjectSweep(
                        fixture.reader(),
                        new Leadership(old, 0),
                        new MetadataState().image(),
                        new LongAdder())
                .run(true);

        assertThat(fixture.store.objects).hasSize(4);
    }

    @Test
    void sweepKeepsTheSegmentsThatARewindHasRemovedWhileABackupNeedsThem() throws IOException {
        fixture.append(List.of(1L, 2L));
        fixture.append(List.of(3L, 4L));
        fixture.append(List.of(5L, 6L));
        var rewound =
                new Leadership(
                        TieredLogs.rewind(fixture.log(), fixture.committed.getFirst(), 1), 1);
        var image = new MetadataState().image();
        var pins = PinnedTopic.newBuilder();
        for (int i = 0; i <= rewound.log().getPartition(); i++) {
            pins.addStartOffsets(0).addEndOffsets(4);
        }
        var backup =
                Backup.newBuilder()
                        .setNumber(1)
                        .setState(Backup.State.COMPLETE)
                        .putPins(rewound.log().getGeneration(), pins.build());
        var pinning = new ImageEdit(image).backups(image.backups().with(backup.build())).build();

        new ObjectSweep(fixture.reader(), rewound, pinning, new LongAdder()).run(true);
        assertThat(fixture.store.objects).hasSize(2);

        new ObjectSweep(fixture.reader(), rewound, image, new LongAdder()).run(true);
        assertThat(fixture.store.objects).hasSize(1);
    }

    @Test
    void anySegmentOfThousandsIsFoundWithAFewReadsOfSmallIndexes() throws IOException {
        for (long i = 0; i < 4_200; i++) {
            fixture.append(List.of(i, i));
        }
        var log = fixture.log();

        assertThat(fixture.committed).allMatch(segment -> segment.getIndexBytes() < 4_000);
        for (long offset = 0; offset < log.getEndOffset(); offset += 337) {
            fixture.store.reads = 0;
            assertThat(fixture.reader().segmentAt(log, offset).getNumber()).isEqualTo(offset / 2);
            assertThat(fixture.store.reads).isLessThanOrEqualTo(4);
        }
        fixture.store.reads = 0;
        assertThat(
                        new TimestampSearch(fixture.reader(), fixture.buffers, log, 8_000)
                                .largest(0)
                                .orElseThrow()
                                .offset())
                .isEqualTo(7_998);
        assertThat(fixture.store.reads).isLessThan(20);
    }

    @Test
    void largestTimestampIgnoresTheFileTimeOfRecordsWithoutOne() throws IOException {
        fixture.append(List.of(1L, 2L));
        fixture.append(List.of(-1L, -1L));
        fixture.append(List.of(4L, 3L));

        assertThat(
                        new TimestampSearch(fixture.reader(), fixture.buffers, fixture.log(), 6)
                                .largest(0))
                .contains(new TimestampOffset(4, 4, 0));
    }

    /// The positions are in the base offset, the length, the leader epoch and a record.
    @ParameterizedTest
    @ValueSource(ints = {7, 11, 15, 70})
    void corruptLocalBatchIsNotUploaded(int position) {
        assertThatThrownBy(() ->
                        fixture.upload(
                                List.of(1L, 2L, 3L, 4L),
                                0,
                                bytes -> bytes.put(position, (byte) (bytes.get(position) ^ 2))))
                .isInstanceOf(InvalidRecordsException.class);
        assertThat(fixture.store.objects).isEmpty();
    }

    private String keyOf(int number) {
        return fixture.reader().keyOf(fixture.log(), fixture.committed.get(number));
    }

    @Test
    void downloadSkipsExactlyTheDamagedRecords(@TempDir Path target) throws IOException {
        var records = LongStream.range(0, 12).boxed().toList();
        for (int i = 0; i < 30; i++) {
            fixture.upload(records.subList(0, 4), 0, _ -> {});
            fixture.append(records);
        }
        var objects = fixture.store.objects;
        objects.get(keyOf(3))[0] ^= 1;
        objects.remove(keyOf(15));
        objects.put(keyOf(29), new byte[100]);
        var stored = new StoredLog("east", "orders", fixture.log(), null);

        var result = LogDownload.skippingDamage(fixture.store, stored, target, _ -> {});

        assertThat(result.missing())
                .containsExactly(
                        new OffsetRange(36, 42),
                        new OffsetRange(180, 192),
                        new OffsetRange(348, 360));
        assertThat(result.sizeBytes())
                .isEqualTo(55L * fixture.committed.getFirst().getRecordsBytes() / 2);
        assertThat(target.resolve("00000000000000000042.log")).exists();
        fixture.store.isDown = true;
        assertThatThrownBy(() -> LogDownload.skippingDamage(fixture.store, stored, target, _ -> {}))
                .isInstanceOf(StoreException.class);
    }

    @Test
    void everyChangedByteOfAnObjectIsDetected() throws IOException {
        fixture.append(List.of(1L, 2L));
        byte[] object = fixture.store.objects.firstEntry().getValue();
        var unknown =
                fixture.log().toBuilder().clearOldest().clearNewest().clearEndOffset().build();

        for (int i = 0; i < object.length; i++) {
            object[i] ^= 1;
            var reader = fixture.reader();
            assertThatThrownBy(() ->
                            new TimestampSearch(
                                            reader,
                                            fixture.buffers,
                                            LogDiscovery.discover(reader, unknown),
                                            2)
                                    .firstAtOrAfter(0))
                    .isInstanceOf(CorruptObjectException.class);
            object[i] ^= 1;
        }
    }
}
