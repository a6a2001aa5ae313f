package io.moldau.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.env.Disk;
import io.moldau.log.batch.TestBatches;
import io.moldau.log.layout.OffsetCheckpoint;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Every file of a log has a second hard link, as after an import. No operation may change it.
class HardLinkedSegmentsTest {
    private static final LogConfig CONFIG =
            LogConfig.defaults()
                    .with("segment.ms", "1000")
                    .with("index.interval.bytes", "1")
                    .with("file.delete.delay.ms", "0");
    private static final int SEGMENTS = 3;
    private static final int RECORDS_PER_SEGMENT = 4;

    private record Content(ByteBuffer bytes, FileTime modified) {}

    @TempDir Path root;
    @TempDir Path original;
    private LogFixture fixture;
    private Map<String, Content> before;

    private void fill(LogConfig config, int valueBytes) {
        fixture = LogFixture.on(root, config);
        for (int segment = 0; segment < SEGMENTS; segment++) {
            fixture.clock.advance(2_000);
            for (int i = 0; i < RECORDS_PER_SEGMENT; i++) {
                fixture.append(
                        TestBatches.batch()
                                .record(fixture.clock.wallMs(), "key", "v".repeat(valueBytes))
                                .build());
            }
        }
        fixture.close();
    }

    private void linkAndOpen() throws IOException {
        for (var name : fixture.files("")) {
            Files.createLink(original.resolve(name), fixture.partitionDirectory().resolve(name));
        }
        before = originalContent();
        fixture.open();
    }

    private Map<String, Content> originalContent() throws IOException {
        var content = new TreeMap<String, Content>();
        try (var files = Files.list(original)) {
            for (var file : files.toList()) {
                content.put(
                        file.getFileName().toString(),
                        new Content(
                                ByteBuffer.wrap(Files.readAllBytes(file)),
                                Files.getLastModifiedTime(file)));
            }
        }
        return content;
    }

    private Path file(String suffix, int index) throws IOException {
        return fixture.partitionDirectory().resolve(fixture.files(suffix).get(index));
    }

    private void removeLastBytes(Path file, int count) throws IOException {
        var bytes = Files.readAllBytes(file);
        Files.write(file, Arrays.copyOf(bytes, bytes.length - count));
    }

    @AfterEach
    void originalFilesAreUnchanged() throws IOException {
        fixture.close();
        assertThat(originalContent()).isEqualTo(before);
    }

    @Test
    void appendsToACopyOfTheActiveSegment() throws IOException {
        fill(CONFIG, 1);
        linkAndOpen();
        assertThat(fixture.values(0)).hasSize(12); // Leaves the original's descriptor in the pool.

        fixture.append(3, 1);

        assertThat(fixture.values(0)).hasSize(15);
    }

    @Test
    void truncatesACopyOfAClosedSegment() throws IOException {
        fill(CONFIG, 1);
        linkAndOpen();

        fixture.log.truncateTo(2);
        fixture.append(
                TestBatches.batch().record(fixture.clock.wallMs() - 4_000, "key", "new").build());

        assertThat(fixture.values(0)).isEqualTo(List.of("0=v", "1=v", "2=new"));
    }

    @Test
    void recoveryTruncatesACopyOfATornSegment() throws IOException {
        fill(CONFIG, 1);
        removeLastBytes(file(".log", SEGMENTS - 1), 5);
        Files.delete(root.resolve(".kafka_cleanshutdown"));
        Files.delete(root.resolve(OffsetCheckpoint.RECOVERY_POINTS));

        linkAndOpen();

        assertThat(fixture.values(0)).hasSize(11);
    }

    @Test
    void rebuildsACopyOfACorruptIndex() throws IOException {
        fill(CONFIG, 1);
        removeLastBytes(file(".index", 0), 3);
        linkAndOpen();

        assertThat(fixture.values(2)).hasSize(10);

        assertThat(Files.size(file(".index", 0)) % 8).isZero();
    }

    @Test
    void rewritesACopyAfterAnFsyncFailure() throws IOException {
        fill(CONFIG, 1);
        SyncFailure.mark(Disk.system(), fixture.partitionDirectory());
        Files.delete(root.resolve(".kafka_cleanshutdown"));

        linkAndOpen();

        assertThat(Files.getAttribute(file(".log", SEGMENTS - 1), "unix:nlink")).isEqualTo(1);
    }

    @Test
    void compactionReplacesTheLinks() throws IOException {
        fill(CONFIG.with("cleanup.policy", "compact"), 1);
        linkAndOpen();

        CompactionTestUtils.clean(fixture);
        fixture.directory().sweep();

        assertThat(CompactionTestUtils.records(fixture.log)).hasSize(1 + RECORDS_PER_SEGMENT);
    }

    @Test
    void deletesALargeSegmentWithoutTruncatingIt() throws IOException {
        fill(CONFIG, 600_000);
        linkAndOpen();

        fixture.log.advanceLogStart(RECORDS_PER_SEGMENT);
        fixture.directory().sweep();

        assertThat(fixture.files(".log")).hasSize(SEGMENTS - 1);
        assertThat(fixture.files(".deleted")).isEmpty();
    }

    @Test
    void deletesALogWithoutTruncatingItsSegments() throws IOException {
        fill(CONFIG, 600_000);
        linkAndOpen();

        fixture.directory().deleteLog(fixture.log);
        fixture.directory().sweep();

        try (var files = Files.list(root)) {
            assertThat(files.filter(Files::isDirectory)).isEmpty();
        }
    }
}
