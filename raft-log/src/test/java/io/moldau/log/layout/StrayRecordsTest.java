package io.moldau.log.layout;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.log.ReadCounter;
import io.moldau.log.layout.StrayRecords.Bookmark;
import io.moldau.log.layout.StrayRecords.Outcome;
import io.moldau.log.segment.SegmentNames;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class StrayRecordsTest {
    private static final SimpleRecord RECORD = new SimpleRecord(1_000, new byte[1]);

    private final Bookmark bookmark = new Bookmark();

    @TempDir Path directory;

    private void append(long segment, MemoryRecords batch) throws IOException {
        Files.write(
                directory.resolve(SegmentNames.of(segment, SegmentNames.LOG)),
                Utils.toArray(batch.buffer()),
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
    }

    /// Returns the first records from an offset on.
    private NavigableMap<Long, Outcome> page(long from, int size) throws IOException {
        var page = new TreeMap<Long, Outcome>();
        var corrupt =
                StrayRecords.read(
                        directory,
                        from,
                        bookmark,
                        (record, outcome) ->
                                page.size() < size && page.put(record.offset(), outcome) == null);
        assertThat(corrupt).isEmpty();
        return page;
    }

    private NavigableMap<Long, Outcome> allPages(int size) {
        var read = new TreeMap<Long, Outcome>();
        try {
            for (var page = page(0, size); !page.isEmpty(); page = page(page.lastKey() + 1, size)) {
                read.putAll(page);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return read;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 50, 1_000})
    void pagesHaveEachRecordWithTheOutcomeOfItsTransaction(int size) throws IOException {
        var random = new Random(size);
        var expected = new TreeMap<Long, Outcome>();
        var open = new HashMap<Long, List<Long>>();
        for (long offset = 0, segment = 0; offset < 300; ) {
            segment = random.nextInt(30) == 0 ? offset : segment;
            long producer = random.nextInt(4);
            if (open.containsKey(producer) && random.nextInt(4) == 0) {
                boolean commits = random.nextBoolean();
                var marker =
                        new EndTransactionMarker(
                                commits ? ControlRecordType.COMMIT : ControlRecordType.ABORT, 0);
                append(
                        segment,
                        MemoryRecords.withEndTransactionMarker(
                                offset++, 1_000, 0, producer, (short) 0, marker));
                for (long each : open.remove(producer)) {
                    expected.put(each, commits ? Outcome.COMMITTED : Outcome.ABORTED);
                }
            } else {
                append(
                        segment,
                        MemoryRecords.withTransactionalRecords(
                                offset,
                                Compression.NONE,
                                producer,
                                (short) 0,
                                0,
                                0,
                                RECORD,
                                RECORD));
                for (int i = 0; i < 2; i++) {
                    open.computeIfAbsent(producer, _ -> new ArrayList<>()).add(offset);
                    expected.put(offset++, Outcome.OPEN);
                }
            }
        }

        var read = allPages(size);

        assertThat(read).isEqualTo(expected);
        assertThat(page(0, 1)).as("a page before the bookmark").containsOnlyKeys(0L);
    }

    @ParameterizedTest
    @EnumSource(names = {"OPEN", "COMMITTED"})
    @EnabledOnOs(OS.LINUX)
    void pagesSearchTheMarkerOfALongTransactionOnlyOnce(Outcome outcome) throws IOException {
        int records = 2_000;
        for (long offset = 0; offset < records; offset++) {
            append(
                    offset - offset % 500,
                    MemoryRecords.withTransactionalRecords(
                            offset, Compression.NONE, 7L, (short) 0, 0, 0, RECORD));
        }
        if (outcome == Outcome.COMMITTED) {
            var marker = new EndTransactionMarker(ControlRecordType.COMMIT, 0);
            append(
                    records,
                    MemoryRecords.withEndTransactionMarker(
                            records, 1_000, 0, 7L, (short) 0, marker));
        }
        var expected = allPages(records); // Also loads the classes.
        assertThat(expected.values()).hasSize(records).containsOnly(outcome);
        var inOnePage = ReadCounter.of(() -> allPages(records));
        var read = new TreeMap<Long, Outcome>();

        var inManyPages = ReadCounter.of(() -> read.putAll(allPages(30)));

        assertThat(read).isEqualTo(expected);
        assertThat(inManyPages.calls()).isLessThan(2 * inOnePage.calls());
    }

    @Test
    void aPageDoesNotReadTheBatchesOfTheEarlierOnes() throws IOException {
        for (long offset = 0; offset < 4; offset++) {
            append(0, MemoryRecords.withRecords(offset, Compression.NONE, RECORD));
        }
        assertThat(page(0, 2)).containsOnlyKeys(0L, 1L);
        var segment = directory.resolve(SegmentNames.of(0, SegmentNames.LOG));
        try (var file = new RandomAccessFile(segment.toFile(), "rw")) {
            file.write(new byte[16]);
        }

        assertThat(page(2, 2)).containsOnlyKeys(2L, 3L);
    }
}
