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
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Classic bug 17, detected by the scrubber: three replicas have many small segments, and one
/// segment is corrupt.
class DamagedReplicaTest {
    private static final int RECORDS = 40;
    private static final long NO_PAUSE = Integer.MAX_VALUE;

    @TempDir Path root;
    private ReplicationRig rig;
    private List<String> values;

    @BeforeEach
    void open() {
        rig = ReplicationRig.ofSmallSegments(root);
        rig.createTopic(1, 2, 3);
        values = rig.fill(RECORDS);
        for (int id = 1; id <= 3; id++) {
            var _ =
                    rig.node(id)
                            .ask(partition -> {
                                partition.log().flush(); // Only flushed data is scrubbed.
                                return true;
                            });
        }
    }

    @AfterEach
    void close() {
        rig.close();
    }

    /// Flips a bit in a record value in the second segment.
    private void flipABit(int id) throws IOException {
        flipABit(id, 3);
    }

    /// Flips a bit in the value of the segment's first record.
    private void flipABit(int id, long baseOffset) throws IOException {
        var folder = rig.folder(id).resolve(ReplicationRig.TOPIC + "-0");
        var segment = folder.resolve(String.format(Locale.ROOT, "%020d.log", baseOffset));
        try (var file =
                FileChannel.open(segment, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            var one = ByteBuffer.allocate(1);
            file.read(one, 150);
            one.put(0, (byte) (one.get(0) ^ 4));
            file.write(one.flip(), 150);
        }
    }

    @Test
    void aFollowersDamageIsFoundAndFetchedAgain() throws IOException {
        flipABit(3);

        try (var _ = rig.node(3).scrub(NO_PAUSE)) {
            eventually(() -> assertThat(rig.node(3).repairs()).isEqualTo(1));
        }

        eventually(() -> assertThat(rig.metadata().isr()).containsExactly(1, 2, 3));
        assertThat(rig.node(3).damages()).isEqualTo(1);
        assertThat(rig.metadata().leader()).isEqualTo(1);
        assertThat(rig.node(3).values()).isEqualTo(values);
    }

    @Test
    void aLeaderWithDamageLetsAnotherLeadAndFetchesWhatItLostFromThere() throws IOException {
        flipABit(1);

        try (var _ = rig.node(1).scrub(NO_PAUSE)) {
            eventually(() -> assertThat(rig.node(1).repairs()).isEqualTo(1));
        }

        eventually(() -> assertThat(rig.metadata().isr()).containsExactly(1, 2, 3));
        assertThat(rig.metadata().leader()).isEqualTo(2);
        assertThat(rig.node(1).values()).isEqualTo(values);
    }

    /// Otherwise the node would acknowledge the delayed produce once it follows its successor and
    /// that leader has committed other records at the same offsets.
    @Test
    void aLeaderWithDamageAcknowledgesNothingOfWhatWaits() throws IOException {
        // given
        var leader = rig.node(1);
        leader.cut();
        var waiting = leader.produce(true, "lost");
        eventually(() -> assertThat(leader.logEndOffset()).isEqualTo(RECORDS + 1));

        // when
        flipABit(1);
        try (var _ = leader.scrub(NO_PAUSE)) {
            eventually(() -> assertThat(leader.damages()).isEqualTo(1));
        }

        // then
        assertThat(errorOf(waiting)).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
    }

    /// The follower verifies the checksums and reports the failure, and the leader then verifies
    /// its own copy. No scrubber runs in this test.
    @Test
    void aLeaderWhoseRecordsAFollowerRefusesLooksAtThemAndLetsAnotherLead() throws IOException {
        rig.node(3).close();
        rig.fence(3);
        flipABit(1);
        deleteAll(rig.folder(3));

        rig.start(3, false);

        eventually(() -> assertThat(rig.node(1).repairs()).isEqualTo(1));
        eventually(() -> assertThat(rig.metadata().isr()).containsExactly(1, 2, 3));
        assertThat(rig.metadata().leader()).isEqualTo(2);
        assertThat(rig.node(1).values()).isEqualTo(values);
        assertThat(rig.node(3).values()).isEqualTo(values);
    }

    private static void deleteAll(Path folder) throws IOException {
        try (var files = Files.walk(folder)) {
            for (var file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    /// Truncating at the log start offset would keep the corrupt records before it in the same
    /// segment.
    @Test
    void damageBelowTheLogStartIsFoundOnce() throws IOException {
        var deleted = rig.node(1).deleteRecords(10, 10_000).join();
        assertThat(deleted.logStartOffset()).isEqualTo(10);
        flipABit(3, 9);

        try (var _ = rig.node(3).scrub(NO_PAUSE)) {
            eventually(() -> assertThat(rig.node(3).repairs()).isEqualTo(1));
            eventually(() -> assertThat(rig.metadata().isr()).containsExactly(1, 2, 3));
            long read = rig.node(3).scrubbed();
            eventually(() -> assertThat(rig.node(3).scrubbed()).isGreaterThan(read + 20_000));
        }

        assertThat(rig.node(3).damages()).isEqualTo(1);
        assertThat(rig.node(3).values()).isEqualTo(values.subList(10, RECORDS));
    }

    /// No other available replica has the records. The intact records stay readable, and appends
    /// continue.
    @Test
    void whereNobodyElseHasThemTheRestIsKept() throws IOException {
        rig.fence(2);
        rig.fence(3);
        flipABit(1);

        try (var _ = rig.node(1).scrub(NO_PAUSE)) {
            eventually(() -> assertThat(rig.node(1).damages()).isEqualTo(1));
        }

        eventually(() -> assertThat(rig.metadata().leaderEpoch()).isEqualTo(1));
        eventually(() ->
                assertThat(errorOf(rig.node(1).produce(true, "more"))).isEqualTo(Errors.NONE));
        assertThat(rig.metadata().leader()).isEqualTo(1);
        assertThat(rig.node(1).repairs()).isZero();
        assertThat(rig.node(1).logEndOffset()).isEqualTo(RECORDS + 1);
    }

    private void stop(int id) {
        rig.node(id).close();
        rig.fence(id);
    }

    /// Makes node 1 the leader despite a corrupt log.
    private void damageTheLastCopy() throws IOException {
        flipABit(1);
        try (var _ = rig.node(1).scrub(NO_PAUSE)) {
            eventually(() -> assertThat(rig.node(1).damages()).isEqualTo(1));
        }
        eventually(() -> assertThat(rig.metadata().leaderEpoch()).isEqualTo(1));
    }

    private void assertAllHave(List<String> left) {
        eventually(() -> assertThat(rig.metadata().isr()).containsExactly(1, 2, 3));
        for (int id = 1; id <= 3; id++) {
            assertThat(rig.node(id).values()).isEqualTo(left);
        }
        assertThat(rig.node(1).repairs()).isEqualTo(1);
    }

    /// The followers must not stall at the corrupt record, which would stall the partition too.
    @Test
    void whoeverComesBackWithNothingGetsAllThatIsLeftOfTheLastCopy() throws IOException {
        for (int id = 2; id <= 3; id++) {
            stop(id);
            rig.loseDisk(id);
        }
        damageTheLastCopy();

        rig.start(2, false);
        rig.start(3, false);

        var left = new ArrayList<>(values);
        left.remove(3);
        assertAllHave(left);
    }

    /// The empty replica returns first, and must wait for the replica that has the records.
    @Test
    void whatIsDamagedInTheLastCopyIsTakenFromAReplicaThatReturns() throws IOException {
        stop(2);
        stop(3);
        rig.loseDisk(3);
        damageTheLastCopy();

        rig.start(3, false);
        rig.start(2, false);

        assertAllHave(values);
    }
}
