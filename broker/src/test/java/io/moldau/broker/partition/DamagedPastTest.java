package io.moldau.broker.partition;

import static io.moldau.broker.partition.Answers.errorOf;
import static io.moldau.broker.partition.Answers.eventually;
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
class DamagedPastTest {
    private static final int RECORDS = 20;
    private static final int LAST_SEGMENT = 18;

    @TempDir Path root;
    private ReplicationRig rig;
    private List<String> values;

    @BeforeEach
    void open() {
        rig = ReplicationRig.ofSmallSegments(root);
    }

    private void fill(Integer... replicas) {
        rig.createTopic(replicas);
        values = rig.fill(RECORDS);
    }

    @AfterEach
    void close() {
        rig.close();
    }

    /// Restarts the node after deleting its producer snapshots and corrupting the base offset of
    /// the first batch in the last segment.
    private void restartDamaged(int id) throws IOException {
        rig.node(id).close();
        rig.fence(id);
        var folder = rig.folder(id).resolve(ReplicationRig.TOPIC + "-0");
        try (var snapshots = Files.newDirectoryStream(folder, "*.snapshot")) {
            for (var snapshot : snapshots) {
                Files.delete(snapshot);
            }
        }
        var segment = folder.resolve(String.format(Locale.ROOT, "%020d.log", LAST_SEGMENT));
        try (var file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.wrap(new byte[] {8}), 0);
        }
        rig.start(id);
    }

    @Test
    void aFollowerFetchesItAgain() throws IOException {
        fill(1, 2, 3);
        restartDamaged(3);

        assertThat(errorOf(rig.node(1).produce(true, "more"))).isEqualTo(Errors.NONE);

        eventually(() -> assertThat(rig.node(3).repairs()).isEqualTo(1));
        eventually(() -> assertThat(rig.metadata().isr()).containsExactly(1, 2, 3));
        assertThat(rig.node(3).values()).startsWith(values.toArray(String[]::new)).endsWith("more");
    }

    @Test
    void theOnlyReplicaGoesOnWithoutIt() throws IOException {
        fill(1);
        restartDamaged(1);

        var answer = rig.node(1).produce(true, "more");

        assertThat(errorOf(answer)).isEqualTo(Errors.NONE);
        assertThat(rig.node(1).logEndOffset()).isEqualTo(RECORDS + 1);
    }

    @Test
    void theOnlyReplicaThatMayLeadGoesOnWithoutIt() throws IOException {
        fill(1, 2, 3);
        rig.fence(2);
        rig.fence(3);
        restartDamaged(1);

        eventually(() ->
                assertThat(errorOf(rig.node(1).produce(true, "more"))).isEqualTo(Errors.NONE));
        assertThat(rig.node(1).logEndOffset()).isEqualTo(RECORDS + 1);
    }
}
