package io.moldau.metadata;

import static io.moldau.metadata.Images.id;
import static io.moldau.metadata.Images.node;
import static io.moldau.metadata.Images.topic;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.metadata.MetadataCommand.CreatePartitions;
import io.moldau.metadata.MetadataCommand.DeleteGroup;
import io.moldau.metadata.MetadataCommand.DeleteOffsets;
import io.moldau.metadata.MetadataCommand.DeleteTopic;
import io.moldau.metadata.MetadataCommand.DropExpiredOffsets;
import io.moldau.metadata.MetadataCommand.ExpireOffsets;
import io.moldau.metadata.MetadataCommand.RestoreTopic;
import io.moldau.metadata.MetadataCommand.TrashTopic;
import io.moldau.metadata.codec.SnapshotCodec;
import io.moldau.metadata.codec.StateChecksum;
import io.moldau.metadata.machine.MetadataState;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The group `g` has a current offset for partition 0 and an expired one for partition 1.
class ExpiredOffsetsTest {
    private static final OffsetAndMetadata EXPIRED =
            new OffsetAndMetadata(11, 4, "note", 100, OffsetAndMetadata.EXPIRED, id(1));
    private static final List<TopicPartitions> SECOND =
            List.of(new TopicPartitions("t", List.of(1)));

    private final MetadataState state = new MetadataState();

    @BeforeEach
    void expireOneOfTwoOffsets() {
        state.apply(node(1, 1, null));
        state.restoreImage(new ImageEdit(state.image()).featureLevel(FeatureLevel.NEWEST).build());
        state.apply(topic("t", 1, 2, 1));
        commit(0, 10);
        commit(1, 11);
        state.apply(new ExpireOffsets("g", SECOND, false, -1));
    }

    private void commit(int partition, long offset) {
        var commit = new PartitionCommit(partition, offset, 4, "note");
        state.apply(
                new CommitOffsets(
                        "g", 100, -1, List.of(new TopicCommits(id(1), "t", List.of(commit))), -1));
    }

    private MetadataState restarted() throws IOException {
        var out = new ByteArrayOutputStream();
        SnapshotCodec.write(state, out);
        var restored = new MetadataState();
        SnapshotCodec.read(restored, new ByteArrayInputStream(out.toByteArray()));
        return restored;
    }

    private static Map<String, Integer> checksumOf(MetadataState state) {
        try (var offsets = state.offsetTable().capture()) {
            return StateChecksum.of(state.image(), offsets).parts();
        }
    }

    @Test
    void anExpiredOffsetIsFoundButNeitherListedNorCounted() {
        assertThat(state.offsets().withExpired().get("g", "t", 1)).isEqualTo(EXPIRED);
        assertThat(state.offsets().all("g")).containsOnlyKeys(new TopicPartition("t", 0));
        assertThat(state.offsets().count()).isEqualTo(1);
    }

    @Test
    void anExpiredGroupHasOnlyExpiredOffsets() {
        state.apply(new ExpireOffsets("g", List.of(), true, -1));

        assertThat(state.offsets().groups()).isEmpty();
        assertThat(state.offsets().heapBytes())
                .isEqualTo(state.offsetTable().history().heapBytes());
        assertThat(state.offsets().expired().all("g")).hasSize(2);
    }

    @Test
    void aCommitReplacesAnExpiredOffset() {
        commit(1, 12);

        assertThat(state.offsets().get("g", "t", 1).offset()).isEqualTo(12);
        assertThat(state.offsets().expired().groups()).isEmpty();
    }

    static Stream<MetadataCommand> deletions() {
        return Stream.of(
                new DeleteOffsets("g", SECOND, -1),
                new DeleteGroup("g", -1),
                new DeleteTopic(id(1)),
                new DropExpiredOffsets(List.of("g")));
    }

    @ParameterizedTest
    @MethodSource("deletions")
    void aDeletionRemovesAnExpiredOffset(MetadataCommand deletion) {
        state.apply(deletion);

        assertThat(state.offsets().withExpired().get("g", "t", 1)).isNull();
        assertThat(state.offsets().expired().count()).isZero();
        assertThat(state.offsets().expired().heapBytes()).isZero();
    }

    @ParameterizedTest
    @MethodSource("deletions")
    void aCaptureKeepsAnExpiredOffsetThatIsDeletedLater(MetadataCommand deletion) {
        var image = state.image();
        var expected = checksumOf(state);
        try (var capture = state.offsetTable().capture()) {
            state.apply(deletion);

            assertThat(StateChecksum.of(image, capture).parts()).isEqualTo(expected);
        }
    }

    @Test
    void droppingExpiredOffsetsKeepsTheCurrentOnesAndChangesTheChecksum() {
        var before = checksumOf(state);

        state.apply(new DropExpiredOffsets(List.of("g")));

        assertThat(state.offsets().get("g", "t", 0).offset()).isEqualTo(10);
        assertThat(checksumOf(state)).isNotEqualTo(before);
    }

    @Test
    void theStartOfAnAddedPartitionIsDeletedWithTheLastOffsetOfItsTopic() throws IOException {
        state.apply(new CreatePartitions("t", 3, List.of(), 1));
        state.apply(new DeleteOffsets("g", List.of(new TopicPartitions("t", List.of(0))), -1));
        var restored = restarted();
        assertThat(restored.offsets().withExpired().get("g", "t", 2).offset()).isZero();

        restored.apply(new DeleteOffsets("g", SECOND, -1));

        assertThat(restored.offsets().withExpired().groups()).isEmpty();
    }

    @Test
    void anAddedPartitionGetsNoOffsetBelowTheFeatureLevel() {
        state.restoreImage(new ImageEdit(state.image()).featureLevel(19).build());

        state.apply(new CreatePartitions("t", 3, List.of(), 1));

        assertThat(state.image().partition("t", 2)).isNotNull();
        assertThat(state.offsets().withExpired().get("g", "t", 2)).isNull();
    }

    @Test
    void aSnapshotKeepsAnOffsetExpired() throws IOException {
        var restored = restarted();

        assertThat(restored.offsets().expired().get("g", "t", 1)).isEqualTo(EXPIRED);
        assertThat(restored.offsets().count()).isEqualTo(1);
        assertThat(checksumOf(restored)).isEqualTo(checksumOf(state));
    }

    @Test
    void aTopicReturnsFromTheTrashWithItsExpiredOffsets() throws IOException {
        state.apply(new TrashTopic(id(1), 200, 300));
        assertThat(state.offsets().withExpired().groups()).isEmpty();
        var restored = restarted();

        restored.apply(new RestoreTopic(id(1)));

        assertThat(restored.offsets().expired().get("g", "t", 1)).isEqualTo(EXPIRED);
        assertThat(restored.offsets().count()).isEqualTo(1);
    }
}
