package io.moldau.broker.partition;

import static io.moldau.broker.partition.AppendResponses.errorOf;
import static io.moldau.broker.partition.AppendResponses.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.log.LogConfig;
import io.moldau.log.TestLogs;
import io.moldau.log.segment.LogCorruption;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.ElectionType;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Classic bug 17, detected by the scrubber: three replicas have many small segments, and one
/// segment is corrupt.
class CorruptReplicaTest {
    private static final int RECORDS = 40;
    private static final long UNTHROTTLED = Integer.MAX_VALUE;

    @TempDir Path root;
    private ReplicationTestCluster cluster;
    private List<String> values;

    @BeforeEach
    void open() {
        cluster = ReplicationTestCluster.ofSmallSegments(root);
        cluster.createTopic(1, 2, 3);
        values = cluster.fill(RECORDS);
        for (int id = 1; id <= 3; id++) {
            var _ =
                    cluster.node(id)
                            .onShard(partition -> {
                                TestLogs.flush(partition.log()); // Only flushed data is scrubbed.
                                return true;
                            });
        }
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    /// Flips a bit in a record value in the second segment.
    private void flipABit(int id) throws IOException {
        flipABit(id, 3);
    }

    /// Flips a bit in the value of the segment's first record.
    private void flipABit(int id, long baseOffset) throws IOException {
        flipABit(id, baseOffset, 150);
    }

    private Path segmentOf(int id, long baseOffset) {
        var directory = cluster.directoryOf(id).resolve(ReplicationTestCluster.TOPIC + "-0");
        return directory.resolve(String.format(Locale.ROOT, "%020d.log", baseOffset));
    }

    private void flipABit(int id, long baseOffset, int position) throws IOException {
        var segment = segmentOf(id, baseOffset);
        try (var file =
                FileChannel.open(segment, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            var one = ByteBuffer.allocate(1);
            file.read(one, position);
            one.put(0, (byte) (one.get(0) ^ 4));
            file.write(one.flip(), position);
        }
    }

    @Test
    void corruptionOnAFollowerIsDetectedAndRepaired() throws IOException {
        flipABit(3);

        try (var _ = cluster.node(3).scrub(UNTHROTTLED)) {
            eventually(() -> assertThat(cluster.node(3).repairCount()).isEqualTo(1));
        }

        eventually(() -> assertThat(cluster.metadata().isr()).containsExactly(1, 2, 3));
        assertThat(cluster.node(3).corruptionCount()).isEqualTo(1);
        assertThat(cluster.metadata().leader()).isEqualTo(1);
        assertThat(cluster.node(3).values()).isEqualTo(values);
    }

    /// No checksum covers the length, so a reader of headers finds the corruption after the batch,
    /// at the log end.
    @Test
    void aLastBatchWithTooSmallALengthIsReplicatedAgain() throws IOException {
        // given
        var segment = segmentOf(3, RECORDS - 1);
        var bytes = ByteBuffer.wrap(Files.readAllBytes(segment));
        bytes.putInt(8, bytes.getInt(8) - 2);
        Files.write(segment, bytes.array());
        var corruption = new LogCorruption(segment, bytes.limit() - 2, RECORDS, -1, "no header");

        // when
        var _ =
                cluster.node(3)
                        .onShard(partition -> {
                            partition.onCorruption(corruption);
                            return true;
                        });

        // then
        eventually(() -> assertThat(cluster.node(3).repairCount()).isEqualTo(1));
        eventually(() -> assertThat(cluster.metadata().isr()).containsExactly(1, 2, 3));
        assertThat(cluster.node(3).values()).isEqualTo(values);
    }

    /// @param position a byte of the batch's base offset, or of a record value
    @ParameterizedTest
    @ValueSource(ints = {7, 150})
    void aCorruptLeaderResignsAndReplicatesFromItsSuccessor(int position) throws IOException {
        flipABit(1, 3, position);

        try (var _ = cluster.node(1).scrub(UNTHROTTLED)) {
            eventually(() -> assertThat(cluster.node(1).repairCount()).isEqualTo(1));
        }

        eventually(() -> assertThat(cluster.metadata().isr()).containsExactly(1, 2, 3));
        assertThat(cluster.metadata().leader()).isEqualTo(2);
        assertThat(cluster.node(1).values()).isEqualTo(values);
    }

    /// Otherwise the node would acknowledge the delayed produce once it follows its successor and
    /// that leader has committed other records at the same offsets.
    @Test
    void aCorruptLeaderFailsItsDelayedProduces() throws IOException {
        // given
        var leader = cluster.node(1);
        leader.disconnect();
        var pending = leader.produce(true, "lost");
        eventually(() -> assertThat(leader.logEndOffset()).isEqualTo(RECORDS + 1));

        // when
        flipABit(1);
        try (var _ = leader.scrub(UNTHROTTLED)) {
            eventually(() -> assertThat(leader.corruptionCount()).isEqualTo(1));
        }

        // then
        assertThat(errorOf(pending)).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
    }

    /// The follower verifies the checksums and reports the failure, and the leader then verifies
    /// its own copy. No scrubber runs in this test.
    @Test
    void aLeaderVerifiesRecordsThatAFollowerRejectsAndResigns() throws IOException {
        cluster.node(3).close();
        cluster.fence(3);
        flipABit(1);
        deleteAll(cluster.directoryOf(3));

        cluster.start(3, false);

        eventually(() -> assertThat(cluster.node(1).repairCount()).isEqualTo(1));
        eventually(() -> assertThat(cluster.metadata().isr()).containsExactly(1, 2, 3));
        assertThat(cluster.metadata().leader()).isEqualTo(2);
        assertThat(cluster.node(1).values()).isEqualTo(values);
        assertThat(cluster.node(3).values()).isEqualTo(values);
    }

    private static void deleteAll(Path directory) throws IOException {
        try (var files = Files.walk(directory)) {
            for (var file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    /// Truncating at the log start offset would keep the corrupt records before it in the same
    /// segment.
    @Test
    void corruptionBelowTheLogStartIsDetectedOnce() throws IOException {
        var deleted = cluster.node(1).deleteRecords(10, 10_000).join();
        assertThat(deleted.logStartOffset()).isEqualTo(10);
        flipABit(3, 9);

        try (var _ = cluster.node(3).scrub(UNTHROTTLED)) {
            eventually(() -> assertThat(cluster.node(3).repairCount()).isEqualTo(1));
            eventually(() -> assertThat(cluster.metadata().isr()).containsExactly(1, 2, 3));
            long read = cluster.node(3).scrubbedBytes();
            eventually(
                    () -> assertThat(cluster.node(3).scrubbedBytes()).isGreaterThan(read + 20_000));
        }

        assertThat(cluster.node(3).corruptionCount()).isEqualTo(1);
        assertThat(cluster.node(3).values()).isEqualTo(values.subList(10, RECORDS));
    }

    /// No other available replica has the records. The intact records stay readable, and appends
    /// continue.
    @Test
    void theLastCopyKeepsItsIntactRecords() throws IOException {
        cluster.fence(2);
        cluster.fence(3);
        flipABit(1);

        try (var _ = cluster.node(1).scrub(UNTHROTTLED)) {
            eventually(() -> assertThat(cluster.node(1).corruptionCount()).isEqualTo(1));
        }

        eventually(() -> assertThat(cluster.metadata().leaderEpoch()).isEqualTo(1));
        eventually(() ->
                assertThat(errorOf(cluster.node(1).produce(true, "more"))).isEqualTo(Errors.NONE));
        assertThat(cluster.metadata().leader()).isEqualTo(1);
        assertThat(cluster.node(1).repairCount()).isZero();
        assertThat(cluster.node(1).logEndOffset()).isEqualTo(RECORDS + 1);
    }

    private void stop(int id) {
        cluster.node(id).close();
        cluster.fence(id);
    }

    /// Makes node 1 the leader despite a corrupt log.
    private void corruptTheLastCopy() throws IOException {
        flipABit(1);
        try (var _ = cluster.node(1).scrub(UNTHROTTLED)) {
            eventually(() -> assertThat(cluster.node(1).corruptionCount()).isEqualTo(1));
        }
        eventually(() -> assertThat(cluster.metadata().leaderEpoch()).isEqualTo(1));
    }

    private void assertAllHave(List<String> remaining) {
        eventually(() -> assertThat(cluster.metadata().isr()).containsExactly(1, 2, 3));
        for (int id = 1; id <= 3; id++) {
            assertThat(cluster.node(id).values()).isEqualTo(remaining);
        }
        assertThat(cluster.node(1).repairCount()).isEqualTo(1);
    }

    private void acceptLoss(int leader) {
        cluster.configure(
                LogConfig.of(
                        Map.of("segment.bytes", "1000", "unclean.leader.election.enable", "true")));
        var _ =
                cluster.node(leader)
                        .onShard(partition -> {
                            partition.reconfigure();
                            return true;
                        });
    }

    /// Consumers of a replica with a substitute would pass the record without an error.
    @Test
    void anEmptyReplicaPassesACorruptRecordOfTheLastCopyOnlyOnceItsLossIsAccepted()
            throws IOException {
        for (int id = 2; id <= 3; id++) {
            stop(id);
            cluster.wipeDisk(id);
        }
        corruptTheLastCopy();

        cluster.start(2, false);
        cluster.start(3, false);
        eventually(() -> assertThat(cluster.node(2).logEndOffset()).isEqualTo(3));
        eventually(() -> assertThat(cluster.node(3).logEndOffset()).isEqualTo(3));
        assertThat(errorOf(cluster.node(1).produce(true, "more"))).isEqualTo(Errors.NONE);
        assertThat(cluster.node(2).logEndOffset()).isEqualTo(3);
        assertThat(cluster.metadata().isr()).containsExactly(1);

        acceptLoss(1);

        var remaining = new ArrayList<>(values);
        remaining.remove(3);
        remaining.add("more");
        assertAllHave(remaining);
    }

    /// The election loses the record that node 3 lacks, and the corruption no more than its batch.
    @Test
    void anUncleanlyElectedCorruptReplicaKeepsItsIntactRecords() throws IOException {
        // given
        stop(3);
        assertThat(errorOf(cluster.node(1).produce(true, "lost"))).isEqualTo(Errors.NONE);
        stop(2);
        stop(1);
        cluster.wipeDisk(1);
        cluster.wipeDisk(2);
        flipABit(3);
        cluster.start(3);

        // when
        cluster.apply(new MetadataCommand.ElectLeaders(ElectionType.UNCLEAN, null));
        eventually(() ->
                assertThat(errorOf(cluster.node(3).produce(true, "more"))).isEqualTo(Errors.NONE));
        acceptLoss(3);
        cluster.start(1, false);
        cluster.start(2, false);

        // then
        var remaining = new ArrayList<>(values);
        remaining.remove(3);
        remaining.add("more");
        eventually(() -> assertThat(cluster.metadata().isr()).containsExactlyInAnyOrder(1, 2, 3));
        for (int id = 1; id <= 3; id++) {
            assertThat(cluster.node(id).values()).isEqualTo(remaining);
        }
    }

    /// The empty replica returns first, and must wait for the replica that has the records.
    @Test
    void corruptRecordsOfTheLastCopyAreRestoredFromAReturningReplica() throws IOException {
        stop(2);
        stop(3);
        cluster.wipeDisk(3);
        corruptTheLastCopy();

        cluster.start(3, false);
        cluster.start(2, false);

        assertAllHave(values);
    }
}
