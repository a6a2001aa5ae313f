package io.moldau.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.cli.common.ExitStatus;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class ConsumerShutdownTest {
    private final ConsumerShutdown shutdown = new ConsumerShutdown();

    /// Prints five records of ten bytes, and returns what a signal reports.
    private String reportAfterReading(long bytes) {
        var err = new ByteArrayOutputStream();
        var partitions = List.of(new TopicPartition("orders", 0));
        try (var consumer = new MockConsumer<String, String>("earliest")) {
            consumer.assign(partitions);
            consumer.seek(partitions.getFirst(), 6); // After a transaction marker.
            var progress = new PrintedOffsetTracker(consumer);
            shutdown.reportRepeats(new PrintStream(err, true, UTF_8), progress::uncommittedRecords);
            for (int i = 0; i < 5; i++) {
                progress.onPrinted(new ConsumerRecord<>("orders", 0, i, "", ""), (i + 1) * 10L);
            }
            progress.onCaughtUp(50);
            progress.commit(bytes);
            progress.onPartitionsRevoked(partitions);
        }
        assertThat(shutdown.onSignal(shutdown::close)).isEqualTo(ExitStatus.OK);
        return err.toString(UTF_8);
    }

    @Test
    void aSignalCountsTheRecordsThatAreStillInThePipe() {
        assertThat(reportAfterReading(25)).hasLineCount(1).contains("repeat up to 3 records");
    }

    @Test
    void aSignalReportsNothingIfAllAreCommitted() {
        assertThat(reportAfterReading(50)).isEmpty();
    }

    @Test
    void aSignalKeepsTheStatusOfAFailure() {
        shutdown.onFailure();

        assertThat(shutdown.onSignal(shutdown::close)).isEqualTo(ExitStatus.FAILURE);
    }
}
