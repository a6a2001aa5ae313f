package io.moldau.broker.partition;

import static io.moldau.broker.partition.AppendResponses.errorOf;
import static io.moldau.broker.partition.AppendResponses.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Locale;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A restarting node must rebuild its producer state from the log, and one of the batches is
/// corrupt.
class CorruptProducerStateTest {
    private static final int RECORDS = 20;
    private static final int LAST_SEGMENT = 18;

    @TempDir Path root;
    private ReplicationTestCluster cluster;
    private List<String> values;

    @BeforeEach
    void open() {
        cluster = ReplicationTestCluster.ofSmallSegments(root);
    }

    private void fill(Integer... replicas) {
        cluster.createTopic(replicas);
        values = cluster.fill(RECORDS);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    /// Restarts the node after deleting its producer snapshots and corrupting the base offset of
    /// the first batch in the last segment.
    private void restartWithCorruption(int id) throws IOException {
        cluster.node(id).close();
        cluster.fence(id);
        var directory = cluster.directoryOf(id).resolve(ReplicationTestCluster.TOPIC + "-0");
        try (var snapshots = Files.newDirectoryStream(directory, "*.snapshot")) {
            for (var snapshot : snapshots) {
                Files.delete(snapshot);
            }
        }
        var segment = directory.resolve(String.format(Locale.ROOT, "%020d.log", LAST_SEGMENT));
        try (var file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.wrap(new byte[] {8}), 0);
        }
        cluster.start(id);
    }

    @Test
    void aFollowerReplicatesTheCorruptRecordsAgain() throws IOException {
        fill(1, 2, 3);
        restartWithCorruption(3);

        assertThat(errorOf(cluster.node(1).produce(true, "more"))).isEqualTo(Errors.NONE);

        eventually(() -> assertThat(cluster.node(3).repairCount()).isEqualTo(1));
        eventually(() -> assertThat(cluster.metadata().isr()).containsExactly(1, 2, 3));
        assertThat(cluster.node(3).values())
                .startsWith(values.toArray(String[]::new))
                .endsWith("more");
    }

    @Test
    void theOnlyReplicaContinuesWithoutTheCorruptRecords() throws IOException {
        fill(1);
        restartWithCorruption(1);

        var response = cluster.node(1).produce(true, "more");

        assertThat(errorOf(response)).isEqualTo(Errors.NONE);
        assertThat(cluster.node(1).logEndOffset()).isEqualTo(RECORDS + 1);
    }

    @Test
    void theOnlyElectableReplicaContinuesWithoutTheCorruptRecords() throws IOException {
        fill(1, 2, 3);
        cluster.fence(2);
        cluster.fence(3);
        restartWithCorruption(1);

        eventually(() ->
                assertThat(errorOf(cluster.node(1).produce(true, "more"))).isEqualTo(Errors.NONE));
        assertThat(cluster.node(1).logEndOffset()).isEqualTo(RECORDS + 1);
    }
}
