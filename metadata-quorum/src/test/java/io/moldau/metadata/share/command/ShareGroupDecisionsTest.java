package io.moldau.metadata.share.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.AlterShareOffsets;
import io.moldau.metadata.MetadataCommand.ChangeShareGroup;
import io.moldau.metadata.MetadataCommand.CreatePartitions;
import io.moldau.metadata.MetadataCommand.CreateTopic;
import io.moldau.metadata.MetadataCommand.DeleteGroup;
import io.moldau.metadata.MetadataCommand.DeleteTopic;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.MetadataCommand.RegisterNode;
import io.moldau.metadata.MetadataCommand.SaveSharePartitions;
import io.moldau.metadata.MetadataCommand.SetClusterId;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.codec.CommandCodec;
import io.moldau.metadata.codec.SnapshotCodec;
import io.moldau.metadata.machine.MetadataState;
import io.moldau.metadata.share.ShareGroupChange;
import io.moldau.metadata.share.ShareGroupImage;
import io.moldau.metadata.share.SharePartitionImage;
import io.moldau.metadata.share.SharePartitionImage.Range;
import io.moldau.metadata.share.SharePartitionImage.State;
import io.moldau.metadata.share.SharePartitionKey;
import io.moldau.metadata.share.SharePartitionUpdate;
import io.moldau.metadata.share.ShareStartOffset;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ShareGroupDecisionsTest {
    private static final int ANY = MetadataCommand.ANY_COORDINATOR;
    private static final Uuid TOPIC = new Uuid(5, 5);
    private static final SharePartitionKey KEY = new SharePartitionKey("workers", TOPIC, 0);
    private static final ShareGroupImage.Member MEMBER =
            new ShareGroupImage.Member("a", "rack", "client", "/host", List.of("jobs"));

    private final MetadataState state = new MetadataState();

    @BeforeEach
    void createGroup() {
        apply(new SetClusterId("cluster"));
        apply(RegisterNode.standalone(1, new Uuid(1, 1), new Uuid(2, 2), List.of(), null, -1));
        apply(new RaiseFeatureLevel("cluster", FeatureLevel.SHARE_GROUPS.number()));
        apply(CreateTopic.withAutomaticPlacement("jobs", TOPIC, 1, 1, Map.of(), 0));
        change(List.of(MEMBER), List.of());
    }

    /// Applies the command as a node does that reads it from the log.
    private Outcome apply(MetadataCommand command) {
        var decoded = CommandCodec.decode(CommandCodec.encode(command));
        assertThat(decoded).isEqualTo(command);
        return state.apply(decoded);
    }

    private void change(List<ShareGroupImage.Member> changed, List<String> removed) {
        apply(
                new ChangeShareGroup(
                        new ShareGroupChange("workers", 2, changed, removed, List.of(TOPIC)), ANY));
    }

    private SharePartitionImage saved(int partition) {
        return state.image()
                .shareGroups()
                .partition(new SharePartitionKey("workers", TOPIC, partition));
    }

    private Errors save(long stateEpoch, int leaderEpoch) {
        var ranges = Stream.of(State.values()).map(each -> new Range(3, each, 2)).toList();
        var outcome =
                (Outcome.BatchOutcome)
                        apply(
                                new SaveSharePartitions(
                                        List.of(
                                                new SharePartitionUpdate(
                                                        KEY,
                                                        new SharePartitionImage(
                                                                stateEpoch,
                                                                leaderEpoch,
                                                                7,
                                                                ranges)))));
        return outcome.outcomes().getFirst() instanceof Outcome.Rejected rejected
                ? rejected.error()
                : Errors.NONE;
    }

    @Test
    void addedPartitionStartsAtZeroAndNewTopicAtTheResetPosition() {
        apply(new CreatePartitions("jobs", 2, List.of(), 0));

        change(List.of(), List.of());

        assertThat(saved(0).hasStartOffset()).isFalse();
        assertThat(saved(1).startOffset()).isZero();
    }

    @Test
    void commandsAreRejectedBelowTheFeatureLevel() {
        var outcome =
                new MetadataState()
                        .apply(
                                new ChangeShareGroup(
                                        new ShareGroupChange(
                                                "workers",
                                                2,
                                                List.of(MEMBER),
                                                List.of(),
                                                List.of()),
                                        ANY));

        assertThat(((Outcome.Rejected) outcome).error()).isEqualTo(Errors.UNSUPPORTED_VERSION);
    }

    @Test
    void saveOfAnotherLeaderEpochIsRejected() {
        assertThat(save(saved(0).stateEpoch(), 1)).isEqualTo(Errors.FENCED_LEADER_EPOCH);
        assertThat(save(saved(0).stateEpoch(), 0)).isEqualTo(Errors.NONE);
    }

    @Test
    void resetRequiresAnEmptyGroupAndFencesEarlierSaves() {
        long stateEpoch = saved(0).stateEpoch();
        var reset =
                new AlterShareOffsets(
                        "workers", List.of(new ShareStartOffset(TOPIC, 0, 3)), List.of(), ANY);
        assertThat(apply(reset)).isInstanceOf(Outcome.Rejected.class);
        change(List.of(), List.of("a"));

        apply(reset);

        assertThat(save(stateEpoch, 0)).isEqualTo(Errors.FENCED_STATE_EPOCH);
        assertThat(saved(0).startOffset()).isEqualTo(3);
    }

    @Test
    void recreatedGroupRejectsTheSavesOfItsPredecessor() {
        long stateEpoch = saved(0).stateEpoch();

        apply(new DeleteGroup("workers", ANY));
        change(List.of(MEMBER), List.of());

        assertThat(save(stateEpoch, 0)).isEqualTo(Errors.FENCED_STATE_EPOCH);
    }

    @Test
    void deletingATopicDeletesItsSharePartitions() {
        apply(new DeleteTopic(TOPIC));

        assertThat(state.image().shareGroups().partitionCount()).isZero();
    }

    @Test
    void snapshotRestoresShareGroups() throws IOException {
        save(saved(0).stateEpoch(), 0);
        var bytes = new ByteArrayOutputStream();
        SnapshotCodec.write(state, bytes);
        var restored = new MetadataState();

        SnapshotCodec.read(restored, new ByteArrayInputStream(bytes.toByteArray()));

        assertThat(restored.image().shareGroups()).isEqualTo(state.image().shareGroups());
    }
}
