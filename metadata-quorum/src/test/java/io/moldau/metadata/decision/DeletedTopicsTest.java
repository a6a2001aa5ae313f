package io.moldau.metadata.decision;

import static io.moldau.metadata.Images.id;
import static io.moldau.metadata.Images.topic;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.DeletedTopics;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.Images;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.ChangeBackups;
import io.moldau.metadata.MetadataCommand.DeleteTopic;
import io.moldau.metadata.MetadataCommand.PurgeTopic;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.MetadataCommand.TrashTopic;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.TopicTrash;
import io.moldau.metadata.codec.SnapshotCodec;
import io.moldau.metadata.machine.MetadataState;
import io.moldau.proto.backup.BackupChange;
import io.moldau.proto.backup.EndRestore;
import io.moldau.proto.backup.Restore;
import io.moldau.proto.backup.RestoredPartition;
import io.moldau.proto.backup.RestoredTopic;
import io.moldau.proto.backup.Source;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Set;
import org.junit.jupiter.api.Test;

class DeletedTopicsTest {
    private static final int LEVEL = FeatureLevel.DELETED_TOPICS.number();

    private static MetadataState atLevel(int level) {
        var state = new MetadataState();
        state.restoreImage(Images.cluster(1));
        accept(state, new RaiseFeatureLevel("", level));
        return state;
    }

    private static void accept(MetadataState state, MetadataCommand... commands) {
        for (var command : commands) {
            assertThat(state.apply(command)).isInstanceOf(Outcome.Accepted.class);
        }
    }

    private static void createAndDelete(MetadataState state, int number) {
        accept(state, topic("t", number, 1, 1), new DeleteTopic(id(number)));
    }

    private static byte[] snapshotOf(MetadataState state) throws IOException {
        var bytes = new ByteArrayOutputStream();
        SnapshotCodec.write(state, bytes);
        return bytes.toByteArray();
    }

    private static MetadataState fromSnapshotOf(MetadataState state) throws IOException {
        var restored = new MetadataState();
        SnapshotCodec.read(restored, new ByteArrayInputStream(snapshotOf(state)));
        return restored;
    }

    @Test
    void aSnapshotDistinguishesADeletedTopicFromAnUnknownOne() throws IOException {
        var state = atLevel(LEVEL);
        createAndDelete(state, 10);

        var image = fromSnapshotOf(state).image();

        assertThat(image.wasDeleted(id(10))).isTrue();
        assertThat(image.wasDeleted(id(11))).isFalse();
    }

    @Test
    void belowTheLevelOnlyTheNodesThatAppliedADeletionKnowOfIt() throws IOException {
        var state = atLevel(LEVEL - 1);
        var before = snapshotOf(state);

        createAndDelete(state, 10);

        assertThat(state.image().at(7).withController(1).wasDeleted(id(10))).isTrue();
        assertThat(snapshotOf(state)).isEqualTo(before);
    }

    @Test
    void nodesFromTheLogAndFromASnapshotAreEqualAfterTheFinalization() throws IOException {
        var fromLog = atLevel(LEVEL - 1);
        createAndDelete(fromLog, 10);
        var fromSnapshot = fromSnapshotOf(fromLog);

        for (var state : new MetadataState[] {fromLog, fromSnapshot}) {
            accept(state, new RaiseFeatureLevel("", LEVEL));
            createAndDelete(state, 11);
        }

        assertThat(fromSnapshot.image().parts()).isEqualTo(fromLog.image().parts());
        assertThat(snapshotOf(fromSnapshot)).isEqualTo(snapshotOf(fromLog));
    }

    @Test
    void everyNodeEvictsTheOldestDeletion() throws IOException {
        var fromLog = atLevel(LEVEL);
        int first = 100 + DeletedTopics.TOPICS_MAX;
        for (int number = first; number > 100; number--) {
            createAndDelete(fromLog, number);
        }
        var fromSnapshot = fromSnapshotOf(fromLog);

        createAndDelete(fromLog, 100);
        createAndDelete(fromSnapshot, 100);

        assertThat(fromLog.image().wasDeleted(id(first))).isFalse();
        assertThat(fromLog.image().wasDeleted(id(first - 1))).isTrue();
        assertThat(snapshotOf(fromSnapshot)).isEqualTo(snapshotOf(fromLog));
    }

    @Test
    void aTopicInTheTrashIsDeletedOnlyByItsPurge() {
        var state = atLevel(LEVEL);
        accept(state, topic("t", 10, 1, 1), new TrashTopic(id(10), 1, 2));
        var trashed = state.image();

        accept(state, new PurgeTopic(id(10)));

        assertThat(trashed.wasDeleted(id(10))).isFalse();
        assertThat(state.image().wasDeleted(id(10))).isTrue();
    }

    @Test
    void aFullTrashDeletesItsOldestTopic() {
        var state = atLevel(LEVEL);

        for (int i = 10; i <= 10 + TopicTrash.TOPICS_MAX; i++) {
            accept(state, topic("t", i, 1, 1), new TrashTopic(id(i), i, Long.MAX_VALUE));
        }

        assertThat(state.image().parts().deletedTopics().ids()).containsExactly(id(10));
    }

    @Test
    void aTopicThatWasCreatedAgainWithItsIdIsNotDeleted() {
        var state = atLevel(LEVEL);
        createAndDelete(state, 10);

        accept(state, topic("t", 10, 1, 1));

        assertThat(state.image().wasDeleted(id(10))).isFalse();
    }

    @Test
    void aFailedRestoreDeletesItsTopics() {
        assertThat(afterFailedRestore(LEVEL, false).wasDeleted(id(10))).isTrue();
        assertThat(afterFailedRestore(FeatureLevel.NEWEST, false).wasDeleted(id(10))).isTrue();
    }

    /// The next attempt uses the same IDs, and the metadata may be rolled back to before it.
    @Test
    void aFailedRestoreOfAClusterDeletesNoTopicFromItsLevelOn() {
        int level = FeatureLevel.PLANNED_RESTORES.number();

        assertThat(afterFailedRestore(level - 1, true).wasDeleted(id(10))).isTrue();
        assertThat(afterFailedRestore(level, true).wasDeleted(id(10))).isFalse();
    }

    private ClusterImage afterFailedRestore(int level, boolean isWholeCluster) {
        var state = atLevel(level);
        var topic =
                RestoredTopic.newBuilder()
                        .setName("copy")
                        .setTopicId(id(10).toString())
                        .addPartitions(RestoredPartition.newBuilder().addReplicas(1));
        var restore =
                Restore.newBuilder()
                        .setId(3)
                        .setWholeCluster(isWholeCluster)
                        .setSource(Source.newBuilder().setClusterId("other"))
                        .addTopics(topic);
        accept(
                state,
                new ChangeBackups(BackupChange.newBuilder().setBeginRestore(restore).build()));

        var end = EndRestore.newBuilder().setRestoreId(3).setError("cancelled");
        accept(state, new ChangeBackups(BackupChange.newBuilder().setEndRestore(end).build()));
        return state.image();
    }

    @Test
    void aRecoveredClusterKeepsTheDeletions() {
        var state = atLevel(LEVEL);
        createAndDelete(state, 10);

        var recovered = ClusterRecovery.recover(state.image(), 1, id(9), Set.of(), 0).image();

        assertThat(recovered.parts().deletedTopics().ids()).containsExactly(id(10));
    }
}
