package io.moldau.broker.tiering;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.tiering.format.LogDiscovery;
import io.moldau.broker.tiering.format.SegmentHistory;
import io.moldau.broker.tiering.format.SegmentReader;
import io.moldau.metadata.machine.MetadataState;
import io.moldau.proto.tiering.RemoteSegment;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests a remote log of which some objects are missing or have a corrupt index.
class LostObjectsTest {
    private final RemoteLogFixture fixture = new RemoteLogFixture();
    private final Map<String, byte[]> lost = new HashMap<>();

    private void append(int segments) throws IOException {
        for (int i = 0; i < segments; i++) {
            long timestampMs = fixture.committed.size();
            fixture.append(List.of(timestampMs, timestampMs, timestampMs, timestampMs));
        }
    }

    private String keyOf(RemoteSegment segment) {
        return fixture.reader().keyOf(fixture.log(), segment);
    }

    private void lose(int number) {
        lost.computeIfAbsent(keyOf(fixture.committed.get(number)), fixture.store.objects::remove);
    }

    private List<RemoteSegment> visitAll(SegmentReader reader) throws IOException {
        var visited = new ArrayList<RemoteSegment>();
        reader.visit(fixture.log(), _ -> true, segment -> !visited.add(segment));
        return visited;
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void everyIntactSegmentIsFoundAndEveryLostOneAfterItIsRestored(long seed) throws IOException {
        var random = new Random(seed);
        for (int i = 0; i < 300; i++) {
            append(1);
            for (int back = 0; back <= i && random.nextInt(back == 0 ? 8 : 2) == 0; back++) {
                int number = random.nextInt(4) == 0 ? random.nextInt(i + 1) : i - back;
                lose(number);
                if (random.nextBoolean()) {
                    fixture.store.objects.put(
                            keyOf(fixture.committed.get(number)), new byte[9_000]);
                }
            }
            if (random.nextInt(60) == 0) {
                var log = fixture.log();
                fixture.moveStart(
                        Math.min(
                                log.getEndOffset() - 1, log.getStartOffset() + random.nextInt(40)));
            }
        }
        var log = fixture.log();
        var live =
                fixture.committed.stream()
                        .filter(segment -> segment.getEndOffset() > log.getStartOffset())
                        .toList();
        var intact = live.stream().filter(segment -> !lost.containsKey(keyOf(segment))).toList();
        var reader = fixture.reader();

        var visited = visitAll(reader);

        assertThat(visited).containsSubsequence(intact);
        assertThat(visited.getFirst().getStartOffset()).isLessThanOrEqualTo(log.getStartOffset());
        for (int i = 1; i < visited.size(); i++) {
            assertThat(visited.get(i).getStartOffset())
                    .isEqualTo(visited.get(i - 1).getEndOffset());
        }
        for (var segment : intact) {
            assertThat(reader.segmentAt(log, segment.getEndOffset() - 1)).isEqualTo(segment);
        }
        fixture.store.objects.putAll(lost);
        assertThat(visitAll(reader)).isEqualTo(live);
        for (var segment : live) {
            assertThat(reader.segmentAt(log, segment.getEndOffset() - 1)).isEqualTo(segment);
        }
    }

    @Test
    void uploadsContinueInAnEmptyStoreAndTheGapNamesItsOffsets() throws IOException {
        append(20);
        fixture.store.objects.clear();

        append(2);

        var reader = fixture.reader();
        assertThat(visitAll(reader))
                .extracting(RemoteSegment::getEndOffset)
                .containsExactly(4L, 76L, 80L, 84L, 88L);
        assertThatThrownBy(() -> reader.index(fixture.log(), reader.segmentAt(fixture.log(), 10)))
                .hasMessageContaining("offsets 4 to 75");
    }

    @Test
    void leaderEpochsContinueAfterALostNewestObject() throws IOException {
        append(251);
        lose(250);

        append(1);

        var epochs = fixture.reader().epochs(fixture.log());
        assertThat(List.of(499L, 500L, 999L, 1_003L))
                .map(offset -> SegmentHistory.epochAt(epochs, offset))
                .containsExactly(0, 1, 1, 2);
    }

    @Test
    void searchForRetentionPassesLostObjects() throws IOException {
        append(20);
        List.of(13, 14, 15).forEach(this::lose);

        assertThat(fixture.reader().first(fixture.log(), range -> range.getMaxTimestampMs() >= 5))
                .isEqualTo(fixture.committed.get(5));
    }

    @Test
    void sweepDeletesNothingThatOnlyALostIndexCouldIdentify() throws IOException {
        append(3);
        fixture.upload(List.of(1L, 2L), 0, _ -> {});
        append(15);
        fixture.upload(List.of(1L, 2L), 0, _ -> {});
        append(2);
        lose(15);

        new ObjectSweep(
                        fixture.reader(),
                        new Leadership(fixture.log(), 1),
                        new MetadataState().image(),
                        new LongAdder())
                .run(true);

        assertThat(fixture.store.objects)
                .as("19 committed objects and the first abandoned one")
                .hasSize(20);
    }

    @Test
    void recoveryKeepsTheSegmentsBeforeALostNewestOne() throws IOException {
        append(5);
        lose(4);

        assertThat(LogDiscovery.discover(fixture.reader(), fixture.log())).isEqualTo(fixture.log());
    }

    /// Leaves an object whose predecessor's upload has failed.
    private void abandonParallelUploads() throws IOException {
        var records = List.of(1L, 1L, 1L, 1L);
        var first = fixture.upload(List.of(), records, 0, _ -> {});
        fixture.upload(List.of(first), records, 0, _ -> {});
        fixture.store.objects.remove(keyOf(first.segment()));
    }

    @Test
    void recoveryIgnoresAnObjectThatWasWrittenBeforeItsPredecessor() throws IOException {
        append(1);
        var old = fixture.log();
        append(2);
        abandonParallelUploads();

        assertThat(LogDiscovery.discover(fixture.reader(), old)).isEqualTo(fixture.log());
    }

    @Test
    void abandonedParallelUploadHidesNoSegmentBeforeALostOne() throws IOException {
        append(13);
        abandonParallelUploads();
        append(5);
        lose(14);
        lose(15);

        assertThat(visitAll(fixture.reader()))
                .hasSize(18)
                .containsAll(fixture.committed.subList(0, 14));
    }

    @Test
    void sweepDeletesExpiredObjectsWithOneRequest() throws IOException {
        append(30);
        fixture.moveStart(100);

        new ObjectSweep(
                        fixture.reader(),
                        new Leadership(fixture.log(), 0),
                        new MetadataState().image(),
                        new LongAdder())
                .run(false);

        assertThat(fixture.store.objects).hasSize(5);
        assertThat(fixture.store.deletions).isOne();
    }
}
