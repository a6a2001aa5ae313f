package io.moldau.broker.offsetstopic;

import static io.moldau.broker.partition.ReplicaManagerFixture.NODE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.moldau.env.Clock;
import io.moldau.log.LogSummary;
import io.moldau.metadata.CoordinatorPartition;
import io.moldau.metadata.GroupImage;
import io.moldau.metadata.MetadataCommand.CreatePartitions;
import io.moldau.metadata.MetadataCommand.DeleteGroup;
import io.moldau.metadata.MetadataCommand.DeleteOffsets;
import io.moldau.metadata.MetadataCommand.DeleteTopic;
import io.moldau.metadata.MetadataCommand.FenceNode;
import io.moldau.metadata.MetadataCommand.SaveGroup;
import io.moldau.metadata.MetadataCommand.UnfenceNode;
import io.moldau.metadata.TopicPartitions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PartitionCopyTest {
    private static final RecordKey GROUP = new RecordKey("g", null);
    private static final RecordKey OFFSET = new RecordKey("g", new TopicPartition("orders", 0));

    @TempDir private Path directory;
    private OffsetsTopicFixture fixture;
    private PartitionCopy copy;

    @BeforeEach
    void open() {
        fixture = new OffsetsTopicFixture(directory);
        restart();
        fixture.commit("g", 0, 7);
        update();
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    /// The field order and the versions are those that Burrow's decoder expects.
    @Test
    void writesAnOffsetWithKeyVersion1AndValueVersion3() {
        var record = fixture.records().getFirst();

        assertThat(Utils.toArray(record.key()))
                .isEqualTo(hex("0001 000167 00066f7264657273 00000000"));
        assertThat(Utils.toArray(record.value()))
                .isEqualTo(hex("0003 0000000000000007 00000004 00046e6f7465 0000000000000064"));
    }

    @Test
    void writesOnlyTheLastValueOfEachChangedKey() {
        fixture.commit("g", 1, 1);
        fixture.commit("g", 1, 2);

        update();

        assertThat(fixture.records()).hasSize(3);
        assertCopied();
    }

    @Test
    void aBatchThatWasPreparedInAnEarlierLeadershipIsNotAppended() {
        var earlier = fixture.log().state(null);
        long nodeEpoch = fixture.replicas.replicaManager().image().node(NODE).nodeEpoch();
        fixture.replicas.apply(new FenceNode(NODE, nodeEpoch));
        assertThatThrownBy(() -> fixture.log().state(null))
                .isInstanceOf(NotLeaderOrFollowerException.class);
        fixture.replicas.apply(new UnfenceNode(NODE, nodeEpoch));
        var batch =
                MemoryRecords.withRecords(
                        Compression.NONE, new SimpleRecord(1, new byte[1], new byte[1]));

        assertThatThrownBy(() -> fixture.log().append(earlier, batch))
                .isInstanceOf(NotLeaderOrFollowerException.class);

        assertThat(fixture.log().state(null).endOffset()).isEqualTo(earlier.endOffset());
    }

    @Test
    void aNewLeaderRepeatsNothing() {
        restart();

        update();

        assertThat(fixture.records()).hasSize(2);
    }

    @Test
    void aNewLeaderWritesTheTombstonesThatWereMissed() {
        fixture.store.apply(new DeleteGroup("g", -1));
        restart();

        update();

        assertThat(fixture.records().subList(2, 4))
                .noneMatch(Record::hasValue)
                .extracting(record -> RecordKey.parse(record.key()))
                .containsExactly(OFFSET, GROUP);
    }

    @Test
    void deletesTheOffsetsOfADeletedTopic() {
        fixture.store.apply(new DeleteTopic(fixture.orders));

        update();

        assertThat(fixture.values()).isEmpty();
    }

    @Test
    void followsRandomChangesAcrossRestarts() {
        var random = new Random(1);
        for (int step = 0; step < 400; step++) {
            var group = "g" + random.nextInt(3);
            int index = random.nextInt(8);
            switch (random.nextInt(12)) {
                case 0 -> fixture.store.apply(new DeleteGroup(group, -1));
                case 1, 2 ->
                        fixture.store.apply(
                                new DeleteOffsets(
                                        group,
                                        List.of(new TopicPartitions("orders", List.of(index))),
                                        -1));
                case 3 -> restart();
                case 4, 5, 6 -> {
                    update();
                    assertCopied();
                }
                default -> fixture.commit(group, index, random.nextInt(3));
            }
        }
    }

    @Test
    void splitsBatchesAtMaxMessageBytes() {
        IntStream.range(0, 100).forEach(index -> fixture.commit("g", index, index));

        update();

        assertCopied();
    }

    @Test
    void omitsTheMembersOfAGroupThatIsTooLarge() {
        var large = ByteString.copyFrom(new byte[OffsetsTopicFixture.BATCH_BYTES_MAX]);
        var member = new GroupImage.Member("m", null, "c", "/h", 1, 1, large, large);
        fixture.store.apply(
                new SaveGroup(new GroupImage("g", 5, "c", "r", "m", 9, List.of(member)), -1));

        update();

        assertThat(Utils.toArray(fixture.values().get(GROUP)))
                .isEqualTo(hex("0003 000163 00000005 000172 00016d 0000000000000009 00000000"));
    }

    @ParameterizedTest
    @ValueSource(ints = {OffsetsTopicFixture.BATCH_BYTES_MAX, Short.MAX_VALUE + 1})
    void aGroupThatCannotBeWrittenDoesNotStopTheOthers(int idLength) {
        fixture.commit("x".repeat(idLength), 0, 1);
        fixture.commit("g", 1, 1);

        update();

        assertThat(fixture.values()).hasSize(3);
    }

    @Test
    void correctsRecordsThatAnAdministratorProduced() {
        update();
        var batch =
                MemoryRecords.withRecords(
                        Compression.NONE,
                        new SimpleRecord(1, hex("00017f"), null),
                        new SimpleRecord(1, OFFSET.encode(), ByteBuffer.allocate(1)));
        fixture.log().append(fixture.log().state(null), batch);
        await().until(copy::isCommitted);

        update();

        assertCopied();
    }

    @Test
    void writesNothingToAFullDisk() {
        fixture.commit("g", 0, 8);
        fixture.replicas.replicaManager().logManager().directories().getFirst().onFull();
        assertThatThrownBy(this::update).isInstanceOf(KafkaStorageException.class);

        assertThat(fixture.records()).hasSize(2);
    }

    /// The positions are in the length, the magic byte and the records of the batch.
    @ParameterizedTest
    @ValueSource(ints = {9, 16, 80})
    void writesACorruptLogAgain(int position) throws IOException {
        corrupt(0, position);
        assertThatThrownBy(this::update).isInstanceOf(KafkaStorageException.class);

        update();

        assertCopied();
        assertThat(onShard(() -> fixture.partition.log().summary(0, 0).segments()))
                .as("the corrupt segment would make every compaction fail")
                .extracting(LogSummary.Segment::baseOffset)
                .containsExactly(2L);
    }

    @Test
    void writesTheLogAgainAfterEachCorruptionThatAnotherReaderFinds() throws IOException {
        for (long baseOffset : List.of(0L, 2L)) {
            update();
            corrupt(baseOffset, 80);
            var partition = fixture.partition;
            var found = onShard(() -> partition.log().findCorruptionNear(baseOffset, 1_000));
            CompletableFuture.runAsync(() -> partition.onCorruption(found), partition.shard())
                    .join();

            update();

            assertCopied();
        }
    }

    /// One list serves all partitions of a node, so it can be older than a partition's leadership.
    @Test
    void anOldListOfGroupsDeletesNoGroupThatThePreviousLeaderWrote() {
        var old = new GroupsByPartition(fixture.store);
        assertThat(old.of(0)).containsExactly("g");
        fixture.commit("new", 0, 1);
        update();
        restart();

        assertThat(copy.update(old, 0)).isTrue();

        assertCopied();
    }

    /// The group `g` belongs to partition 1 of two.
    private void addPartition() {
        fixture.store.apply(
                new CreatePartitions(Topic.GROUP_METADATA_TOPIC_NAME, 2, List.of(), 0, false));
        assertThat(CoordinatorPartition.of("g", fixture.store.image()).orElseThrow().partition())
                .isOne();
    }

    @Test
    void aGroupThatHasMovedKeepsCurrentValuesInItsFormerPartition() {
        addPartition();
        fixture.commit("g", 0, 8);

        update();

        assertCopied();
    }

    @Test
    void aGroupThatReturnsInAnotherPartitionReplacesItsTombstones() {
        fixture.store.apply(new DeleteGroup("g", -1));
        update();
        update();
        addPartition();
        fixture.commit("g", 0, 8);

        update();

        assertCopied();
    }

    private void corrupt(long baseOffset, int position) throws IOException {
        var segment =
                directory.resolve(
                        String.format(Locale.ROOT, "__consumer_offsets-0/%020d.log", baseOffset));
        try (var file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.wrap(hex("7f")), position);
        }
    }

    private <T> T onShard(Supplier<T> task) {
        return CompletableFuture.supplyAsync(task, fixture.partition.shard()).join();
    }

    private void restart() {
        copy = new PartitionCopy(fixture.log(), fixture.store, Clock.system());
    }

    private void update() {
        assertThat(copy.update(new GroupsByPartition(fixture.store), 0)).isTrue();
        await().until(copy::isCommitted);
    }

    private void assertCopied() {
        var expected = new HashMap<RecordKey, ByteBuffer>();
        var store = fixture.store;
        for (var group : store.offsets().groups()) {
            expected.put(
                    new RecordKey(group, null),
                    RecordValues.ofGroup(group, store.image(), Integer.MAX_VALUE));
            store.offsets()
                    .all(group)
                    .forEach((partition, offset) ->
                            expected.put(
                                    new RecordKey(group, partition),
                                    RecordValues.ofOffset(offset)));
        }
        assertThat(fixture.values()).isEqualTo(expected);
    }

    private static byte[] hex(String fields) {
        return HexFormat.of().parseHex(fields.replace(" ", ""));
    }
}
