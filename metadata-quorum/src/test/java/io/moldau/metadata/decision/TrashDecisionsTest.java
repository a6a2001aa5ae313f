package io.moldau.metadata.decision;

import static io.moldau.metadata.Images.fence;
import static io.moldau.metadata.Images.id;
import static io.moldau.metadata.Images.node;
import static io.moldau.metadata.Images.topic;
import static io.moldau.metadata.Images.unfence;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.Images;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.AddPartitionsToTxn;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.metadata.MetadataCommand.ComparedPartition;
import io.moldau.metadata.MetadataCommand.CreateTopic;
import io.moldau.metadata.MetadataCommand.EndComparisons;
import io.moldau.metadata.MetadataCommand.EndTransaction;
import io.moldau.metadata.MetadataCommand.InitProducerId;
import io.moldau.metadata.MetadataCommand.PurgeTopic;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.MetadataCommand.RestoreTopic;
import io.moldau.metadata.MetadataCommand.TrashTopic;
import io.moldau.metadata.MetadataCommand.TxnOffsetCommit;
import io.moldau.metadata.MetadataCommand.UnregisterNode;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.PartitionCommit;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.ProducerEpoch;
import io.moldau.metadata.TopicCommits;
import io.moldau.metadata.TopicTrash;
import io.moldau.metadata.codec.CommandCodec;
import io.moldau.metadata.codec.SnapshotCodec;
import io.moldau.metadata.machine.MetadataState;
import io.moldau.metadata.share.ShareGroupImage;
import io.moldau.metadata.share.SharePartitionImage;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TrashDecisionsTest {
    private static final String TOPIC = "or.ders";
    private static final String TRANSACTIONAL_ID = "billing";
    private static final Map<String, String> CONFIGS = Map.of("retention.ms", "5");
    private static final PartitionId PARTITION = new PartitionId(id(1), 0);
    private static final TrashTopic TRASH = new TrashTopic(id(1), 1_000, 2_000);
    private static final RestoreTopic RESTORE = new RestoreTopic(id(1));

    private MetadataState state = new MetadataState();

    @BeforeEach
    void createTopicOnThreeNodes() {
        for (int id = 1; id <= 3; id++) {
            accept(node(id, id, null));
            accept(unfence(id, state.image()));
        }
        accept(new RaiseFeatureLevel("", FeatureLevel.NEWEST));
        accept(
                new CreateTopic(
                        TOPIC, id(1), -1, (short) -1, List.of(List.of(1, 2, 3)), CONFIGS, 0));
    }

    /// Applies the command as it is read from the log.
    private Outcome apply(MetadataCommand command) {
        return state.apply(CommandCodec.decode(CommandCodec.encode(command)));
    }

    private void accept(MetadataCommand command) {
        assertThat(apply(command)).isInstanceOf(Outcome.Accepted.class);
    }

    private Errors error(MetadataCommand command) {
        return apply(command) instanceof Outcome.Rejected(var error, _) ? error : Errors.NONE;
    }

    private void restartFromSnapshot() throws IOException {
        var bytes = new ByteArrayOutputStream();
        SnapshotCodec.write(state, bytes);
        var before = state.image().trash();
        state = new MetadataState();
        SnapshotCodec.read(state, new ByteArrayInputStream(bytes.toByteArray()));
        assertThat(state.image().trash()).isEqualTo(before);
    }

    private static CommitOffsets commit(long offset) {
        var partitions = List.of(new PartitionCommit(0, offset, 0, "note"));
        return new CommitOffsets(
                "g",
                500,
                -1,
                List.of(new TopicCommits(id(1), TOPIC, partitions)),
                MetadataCommand.ANY_COORDINATOR);
    }

    private PartitionImage partition() {
        return state.image().partition(TOPIC, 0);
    }

    private ProducerEpoch beginTransaction() {
        var assigned = apply(new InitProducerId(TRANSACTIONAL_ID, 60_000, null, 1));
        var producer = ((Outcome.ProducerEpochAssigned) assigned).producer();
        accept(
                new AddPartitionsToTxn(
                        TRANSACTIONAL_ID, producer, List.of(PARTITION), List.of(), 2));
        return producer;
    }

    @Test
    void topicInTheTrashIsDeletedForClients() {
        accept(commit(42));

        accept(TRASH);

        assertThat(state.image().topic(TOPIC)).isNull();
        assertThat(state.image().topic(id(1))).isNull();
        assertThat(state.image().configResources()).isEmpty();
        assertThat(state.offsets().groups()).isEmpty();
    }

    @Test
    void restoresIdConfigsAndOffsetsInANewLeaderEpochAfterASnapshot() throws IOException {
        accept(commit(42));
        var committed = state.offsets().get("g", TOPIC, 0);
        var before = partition();
        accept(TRASH);
        restartFromSnapshot();

        accept(RESTORE);

        assertThat(state.image().topic(TOPIC).id()).isEqualTo(id(1));
        assertThat(state.image().configs(new ConfigResource(ConfigResource.Type.TOPIC, TOPIC)))
                .isEqualTo(CONFIGS);
        assertThat(state.offsets().get("g", TOPIC, 0)).isEqualTo(committed);
        assertThat(partition().isr()).containsExactly(1, 2, 3);
        assertThat(partition().leaderEpoch()).isEqualTo(before.leaderEpoch() + 1);
        assertThat(state.image().trash().all()).isEmpty();
    }

    @Test
    void repeatedRestorationKeepsLaterCommits() {
        accept(commit(42));
        accept(TRASH);
        accept(RESTORE);
        accept(commit(43));

        accept(RESTORE);

        assertThat(state.offsets().get("g", TOPIC, 0).offset()).isEqualTo(43);
    }

    @Test
    void rejectsRestorationWhileTheNameOrACollidingOneIsTaken() {
        accept(TRASH);
        accept(topic("or_ders", 2, 1, 1));
        assertThat(error(RESTORE)).isEqualTo(Errors.TOPIC_ALREADY_EXISTS);

        accept(new TrashTopic(id(2), 1_001, 2_001));
        accept(topic(TOPIC, 3, 1, 1));
        assertThat(error(RESTORE)).isEqualTo(Errors.TOPIC_ALREADY_EXISTS);

        accept(new TrashTopic(id(3), 1_002, 2_002));
        assertThat(error(RESTORE)).isEqualTo(Errors.NONE);
    }

    @Test
    void purgedTopicCannotBeRestored() {
        accept(TRASH);

        accept(new PurgeTopic(id(1)));

        assertThat(error(RESTORE)).isEqualTo(Errors.UNKNOWN_TOPIC_ID);
    }

    @Test
    void fullTrashPurgesItsOldestTopic() {
        accept(TRASH);

        for (int i = 2; i <= TopicTrash.TOPICS_MAX + 1; i++) {
            state.apply(topic("t", i, 1, 1));
            state.apply(new TrashTopic(id(i), 1_000 + i, 9_000));
        }

        assertThat(state.image().trash().all()).hasSize(TopicTrash.TOPICS_MAX);
        assertThat(state.image().trash().contains(id(1))).isFalse();
    }

    @Test
    void nodesThatMayHaveLostRecordsOrAreFencedDoNotLead() {
        accept(TRASH);
        accept(node(1, 11, null, false));
        accept(unfence(1, state.image()));
        accept(fence(2, state.image()));

        accept(RESTORE);

        assertThat(partition().leader()).isEqualTo(3);
        assertThat(partition().isr()).containsExactly(3);
    }

    @Test
    void aPowerFailureInTheTrashLosesNothingOfASyncedTopic() throws IOException {
        accept(TRASH);
        for (int id = 1; id <= 3; id++) {
            accept(Images.syncedNode(id, 10 + id));
            accept(unfence(id, state.image()));
        }
        restartFromSnapshot();

        accept(RESTORE);

        var elected = Images.afterReports(TOPIC, state.image(), 1, 2, 3).partition(TOPIC, 0);
        assertThat(elected.leader()).isEqualTo(1);
        assertThat(elected.possibleLoss().isRuledOut()).isTrue();
    }

    @Test
    void cleanRestartsKeepTheIsr() {
        accept(TRASH);
        for (int id = 1; id <= 3; id++) {
            accept(node(id, 10 + id, null, true));
            accept(unfence(id, state.image()));
        }

        accept(RESTORE);

        assertThat(partition().isr()).containsExactly(1, 2, 3);
    }

    @Test
    void formerIsrMemberLeadsWhenTheLeaderIsRemovedAndAllOthersCrashed() {
        accept(TRASH);
        accept(new UnregisterNode(1));
        for (int id = 2; id <= 3; id++) {
            accept(node(id, 10 + id, null, false));
            accept(unfence(id, state.image()));
        }

        accept(RESTORE);
        var name = state.image().topic(RESTORE.topicId()).name();
        var answered = Images.afterReports(name, state.image(), 2, 3);
        var compared =
                new ComparedPartition(
                        new PartitionId(RESTORE.topicId(), 0), partition().leaderEpoch());

        assertThat(
                        Images.after(new EndComparisons(List.of(compared)), answered)
                                .partition(name, 0)
                                .leader())
                .isEqualTo(2);
    }

    @Test
    void transactionThatCommitsAfterTheDeletionCommitsInTheRestoredTopic() throws IOException {
        var producer = beginTransaction();
        accept(new TxnOffsetCommit(TRANSACTIONAL_ID, producer, true, commit(7).toBlock(), 3));
        accept(TRASH);
        restartFromSnapshot();
        accept(new EndTransaction(TRANSACTIONAL_ID, producer, true, true, 4));
        assertThat(state.image().transactions().decided()).isEmpty();
        restartFromSnapshot();

        accept(RESTORE);

        var decided = state.image().transactions().decided(producer);
        assertThat(decided.isCommit()).isTrue();
        assertThat(decided.pendingMarkers()).containsExactly(PARTITION);
        assertThat(state.offsets().get("g", TOPIC, 0).offset()).isEqualTo(7);
    }

    @Test
    void transactionThatIsStillOpenRegainsItsPartitions() {
        var producer = beginTransaction();
        accept(TRASH);

        accept(RESTORE);

        assertThat(state.image().transactions().includes(producer, PARTITION)).isTrue();
    }

    @Test
    void restorationWaitsForTheNextTransactionOfAProducerThatKeepsItsEpoch() {
        accept(topic("other", 2, 1, 1));
        var producer = beginTransaction();
        accept(new EndTransaction(TRANSACTIONAL_ID, producer, false, false, 3));
        accept(TRASH);
        accept(
                new AddPartitionsToTxn(
                        TRANSACTIONAL_ID,
                        producer,
                        List.of(new PartitionId(id(2), 0)),
                        List.of(),
                        4));

        assertThat(error(RESTORE)).isEqualTo(Errors.CONCURRENT_TRANSACTIONS);
        assertThat(apply(RESTORE).toString()).doesNotContain(TRANSACTIONAL_ID);
    }

    @Test
    void restoresSharePartitions() throws IOException {
        var saved = SharePartitionImage.startingAt(17, 1);
        var group = ShareGroupImage.empty("workers").with(id(1), 0, saved);
        state.restoreImage(
                new ImageEdit(state.image())
                        .shareGroups(state.image().shareGroups().with(group))
                        .build());
        accept(TRASH);
        restartFromSnapshot();

        accept(RESTORE);

        assertThat(state.image().shareGroups().group("workers")).isEqualTo(group);
    }

    @Test
    void requiresItsFeatureLevel() {
        var older =
                new ImageEdit(state.image())
                        .featureLevel(FeatureLevel.TOPIC_TRASH.number() - 1)
                        .build();

        assertThat(FeatureDecisions.checkSupported(TRASH, older).error())
                .isEqualTo(Errors.UNSUPPORTED_VERSION);
    }
}
