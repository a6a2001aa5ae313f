package io.moldau.chaos.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.env.Clock;
import io.moldau.log.directory.LogDirectory;
import io.moldau.log.layout.ScrubPosition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogCorruptorTest {
    private static final int HEADER_BYTES = 12;
    private static final int BATCH_BYTES = 5_000;

    @TempDir private Path data;
    private Path partitionDirectory;

    /// Writes ten single-record batches in two segments. The first seven batches are synced.
    @BeforeEach
    void fill() throws IOException {
        partitionDirectory = Files.createDirectory(data.resolve("chaos-0-3"));
        Files.createDirectory(data.resolve("meta-1-0"));
        segment(0, 5);
        segment(5, 5);
        Files.write(
                data.resolve("recovery-point-offset-checkpoint"), List.of("0", "1", "chaos-0 3 7"));
    }

    private void segment(long base, int batches) throws IOException {
        var bytes = ByteBuffer.allocate(batches * BATCH_BYTES);
        for (int i = 0; i < batches; i++) {
            bytes.putLong(base + i).putInt(BATCH_BYTES - HEADER_BYTES);
            while (bytes.position() < (i + 1) * BATCH_BYTES) {
                bytes.put((byte) (base + i + 1));
            }
        }
        Files.write(log(base), bytes.array());
        Files.write(Path.of(log(base).toString().replace(".log", ".index")), new byte[8]);
    }

    private Path log(long base) {
        return partitionDirectory.resolve(String.format(Locale.ROOT, "%020d.log", base));
    }

    @Test
    void powerLossAffectsOnlyUnsyncedData() throws IOException {
        var first = Files.readAllBytes(log(0));
        var second = Files.readAllBytes(log(5));
        long synced = 2L * BATCH_BYTES;
        for (int seed = 0; seed < 50; seed++) {
            // given
            Files.write(log(5), second);

            // when
            LogCorruptor.loseUnsynced(data, new Random(seed));

            // then
            var remaining = Files.readAllBytes(log(5));
            assertThat(remaining.length).isBetween((int) synced, second.length);
            assertThat(Arrays.copyOf(remaining, (int) synced))
                    .isEqualTo(Arrays.copyOf(second, (int) synced));
            assertThat(Files.readAllBytes(log(0))).isEqualTo(first);
        }
    }

    @Test
    void powerLossAffectsAllSegmentsWithoutARecoveryPoint() throws IOException {
        // given
        Files.delete(data.resolve("recovery-point-offset-checkpoint"));

        // when
        var description = LogCorruptor.loseUnsynced(data, new Random(1));

        // then
        assertThat(Files.size(log(0))).isLessThan(5L * BATCH_BYTES);
        assertThat(description).contains("unsynced bytes lost");
    }

    @Test
    void powerLossAffectsOnlyTheSelectedTopics() throws IOException {
        var before = Files.readAllBytes(log(5));

        LogCorruptor.loseUnsynced(data, "chaos-1"::equals, new Random(1));
        assertThat(log(5)).hasBinaryContent(before);

        LogCorruptor.loseUnsynced(data, "chaos-0"::equals, new Random(1));
        assertThat(Files.size(log(5))).isLessThan(before.length);
    }

    @Test
    void powerLossDeletesTheBootId() throws IOException {
        // given
        var boot = Files.writeString(data.resolve("boot.id"), "one");

        // when
        LogCorruptor.loseUnsynced(data, new Random(1));

        // then
        assertThat(boot).doesNotExist();
    }

    @Test
    void flippingBitsPreservesFileSizes() throws IOException {
        var before = List.of(Files.readAllBytes(log(0)), Files.readAllBytes(log(5)));

        LogCorruptor.flipBits(data, new Random(5));

        var after = List.of(Files.readAllBytes(log(0)), Files.readAllBytes(log(5)));
        int changed = 0;
        for (int i = 0; i < before.size(); i++) {
            assertThat(after.get(i)).hasSameSizeAs(before.get(i));
            for (int at = 0; at < before.get(i).length; at++) {
                changed += Integer.bitCount((before.get(i)[at] ^ after.get(i)[at]) & 0xff);
            }
        }
        assertThat(changed).isBetween(1, 3);
    }

    @Test
    void truncatingMakesALogShorter() throws IOException {
        LogCorruptor.truncate(data, new Random(2));

        assertThat(Files.size(log(0)) + Files.size(log(5))).isLessThan(10L * BATCH_BYTES);
    }

    @Test
    void staleCopyReplacesThePartitionDirectory(@TempDir Path copies) throws IOException {
        // given
        LogCorruptor.copyPartitions(data, copies);
        var copied = Files.readAllBytes(log(5));
        segment(10, 5);
        Files.write(log(5), new byte[3]);

        // when
        LogCorruptor.restoreCopies(copies, data, new Random(1));

        // then
        assertThat(Files.readAllBytes(log(5))).isEqualTo(copied);
        assertThat(log(10)).doesNotExist();
    }

    @Test
    void deleteAllEmptiesTheDataDirectory() throws IOException {
        LogCorruptor.deleteAll(data);

        assertThat(data).isEmptyDirectory();
    }

    /// Otherwise a second disk could be lost while the only other replica has undetected
    /// corruption.
    @Test
    void scrubIsPendingUntilTheNodeCompletesAPass() throws IOException {
        assertThat(LogCorruptor.isScrubbed(data)).isTrue();
        var name = new TopicPartition("chaos-0", 3);

        // when
        LogCorruptor.resetScrubCheckpoint(data);

        // then
        assertThat(LogCorruptor.isScrubbed(data)).isFalse();
        try (var node = LogDirectory.open(data, Clock.system(), 4)) {
            node.saveScrubPosition(node.scrubPosition().at(name, 5));
            assertThat(LogCorruptor.isScrubbed(data)).isFalse();
            node.saveScrubPosition(ScrubPosition.ended(1_795_278_063_159L));
            assertThat(LogCorruptor.isScrubbed(data)).isTrue();
            node.saveScrubPosition(node.scrubPosition().at(name, 5)); // The next scrub pass.
            assertThat(LogCorruptor.isScrubbed(data)).isTrue();
        }
    }

    @Test
    void skipsAPartitionWithoutSegments() throws IOException {
        // given
        Files.delete(log(0));
        Files.delete(log(5));

        // when
        var description =
                List.of(
                        LogCorruptor.truncate(data, new Random(1)),
                        LogCorruptor.flipBits(data, new Random(1)));

        // then
        assertThat(description).allMatch(line -> line.endsWith(" in 0 partitions"));
    }
}
