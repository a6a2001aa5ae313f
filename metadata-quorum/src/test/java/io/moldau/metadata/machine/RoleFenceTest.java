package io.moldau.metadata.machine;

import static io.moldau.metadata.Images.fence;
import static io.moldau.metadata.Images.id;
import static io.moldau.metadata.Images.node;
import static io.moldau.metadata.Images.unfence;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.BalancerCommand;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.Images;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.ChangeBackups;
import io.moldau.metadata.MetadataCommand.ChangeBalancer;
import io.moldau.metadata.MetadataCommand.ChangeLink;
import io.moldau.metadata.MetadataCommand.ConfirmTxnMarkers;
import io.moldau.metadata.MetadataCommand.CreateTopic;
import io.moldau.metadata.MetadataCommand.DeleteGroup;
import io.moldau.metadata.MetadataCommand.InitProducerId;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.Role;
import io.moldau.metadata.SubmittedCommand;
import io.moldau.metadata.codec.RoleCodec;
import io.moldau.metadata.codec.SnapshotCodec;
import io.moldau.proto.backup.Attempt;
import io.moldau.proto.backup.BackupChange;
import io.moldau.proto.backup.BackupRequest;
import io.moldau.proto.backup.BeginAttempt;
import io.moldau.proto.backup.FailAttempt;
import io.moldau.proto.backup.Failure;
import io.moldau.proto.link.CreateLink;
import io.moldau.proto.link.DeleteLink;
import io.moldau.proto.link.LinkChange;
import io.moldau.proto.link.LinkReport;
import io.moldau.proto.link.TopicNames;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Node 1 has every role at first.
class RoleFenceTest {
    private static final String LINK = "old";
    private static final long REQUEST = 7;
    private static final PartitionId PARTITION = new PartitionId(id(1), 0);

    private final MetadataState state = new MetadataState();
    private long term = 1;
    private long topics = 10;

    private void start(int level) {
        for (int id = 1; id <= 2; id++) {
            apply(node(id, id, null));
            apply(unfence(id, state.image()));
        }
        apply(new RaiseFeatureLevel("", level));
        int number = 0;
        for (var name :
                List.of("t", Topic.GROUP_METADATA_TOPIC_NAME, Topic.TRANSACTION_STATE_TOPIC_NAME)) {
            apply(
                    new CreateTopic(
                            name, id(++number), -1, (short) -1, List.of(List.of(1)), Map.of(), 1));
        }
        apply(link(LinkChange.newBuilder().setCreate(CreateLink.getDefaultInstance())));
    }

    private void apply(MetadataCommand command) {
        assertThat(state.apply(command)).isInstanceOf(Outcome.Accepted.class);
    }

    private static ChangeLink link(LinkChange.Builder change) {
        return new ChangeLink(change.setLink(LINK).build());
    }

    private static ChangeBackups backups(BackupChange.Builder change) {
        return new ChangeBackups(change.build());
    }

    /// Node 1 then has its roles again, in later epochs.
    private void pauseAndResume() {
        apply(fence(1, state.image()));
        apply(unfence(1, state.image()));
    }

    /// Applies the command as every node does: from its encoded form.
    private Outcome submit(SubmittedCommand submitted) {
        var decoded = RoleCodec.decode(RoleCodec.encode(submitted));
        assertThat(decoded).isEqualTo(submitted);
        return state.apply(decoded, term);
    }

    private MetadataCommand anyChange() {
        topics++;
        return Images.topic("t" + topics, topics, 1, 1);
    }

    private void assertFenced(Role role, Runnable end, Errors error) {
        assertThat(submit(new SubmittedCommand(role, anyChange())))
                .isInstanceOf(Outcome.Accepted.class);
        end.run();
        assertRejected(new SubmittedCommand(role, anyChange()), error);
    }

    private void assertRejected(SubmittedCommand submitted, Errors error) {
        var before = state.image();
        assertThat(submit(submitted))
                .isInstanceOfSatisfying(
                        Outcome.Rejected.class,
                        rejected -> assertThat(rejected.error()).isEqualTo(error));
        assertThat(state.image()).isSameAs(before);
    }

    @Test
    void aControllerIsFencedByTheNextTerm() {
        start(FeatureLevel.NEWEST);
        assertFenced(new Role.Controller(term), () -> term++, Errors.NOT_CONTROLLER);
    }

    @Test
    void aLinkControllerIsFencedByTheNextTerm() {
        start(FeatureLevel.NEWEST);
        assertFenced(linkController(), () -> term++, Errors.NOT_CONTROLLER);
    }

    @Test
    void aLinkControllerIsFencedByAForcedPromotion() {
        start(FeatureLevel.NEWEST);
        assertFenced(linkController(), this::forcePromotion, Errors.NOT_CONTROLLER);
    }

    @Test
    void aLinkControllerIsFencedByAnotherLinkOfTheSameName() {
        start(FeatureLevel.NEWEST);
        Runnable replace =
                () -> {
                    apply(link(LinkChange.newBuilder().setDelete(DeleteLink.getDefaultInstance())));
                    apply(
                            link(
                                    LinkChange.newBuilder()
                                            .setCreate(
                                                    CreateLink.newBuilder()
                                                            .setSourceClusterId("other"))));
                };
        assertFenced(linkController(), replace, Errors.NOT_CONTROLLER);
    }

    private Role linkController() {
        return Role.LinkController.of(term, state.image().links().link(LINK));
    }

    private void forcePromotion() {
        apply(link(LinkChange.newBuilder().setForcePromotion(TopicNames.getDefaultInstance())));
    }

    @Test
    void theFirstBrokerIsFencedAlthoughItHasRegainedTheRole() {
        start(FeatureLevel.NEWEST);
        assertFenced(
                Role.FirstBroker.of(state.image()), this::pauseAndResume, Errors.NOT_COORDINATOR);
    }

    @Test
    void theFirstBrokerKeepsItsRoleWhenAnotherNodeFails() {
        start(FeatureLevel.NEWEST);
        var role = Role.FirstBroker.of(state.image());

        apply(fence(2, state.image()));

        assertThat(Role.FirstBroker.of(state.image())).isEqualTo(role);
    }

    @Test
    void aSnapshotHasTheEpochOfTheFirstBroker() throws IOException {
        start(FeatureLevel.NEWEST);
        pauseAndResume();
        var bytes = new ByteArrayOutputStream();
        SnapshotCodec.write(state, bytes);

        var restored = new MetadataState();
        SnapshotCodec.read(restored, new ByteArrayInputStream(bytes.toByteArray()));

        assertThat(Role.FirstBroker.of(restored.image())).isEqualTo(new Role.FirstBroker(1, 2));
    }

    @Test
    void aBackupCoordinatorIsFencedByTheEndOfItsAttempt() {
        start(FeatureLevel.NEWEST);
        apply(
                backups(
                        BackupChange.newBuilder()
                                .setRequest(BackupRequest.newBuilder().setId(REQUEST))));
        var begin =
                BeginAttempt.newBuilder()
                        .setRequestId(REQUEST)
                        .setAttempt(Attempt.newBuilder().setNumber(1));
        apply(backups(BackupChange.newBuilder().setBegin(begin)));
        var failure =
                FailAttempt.newBuilder().setFailure(Failure.newBuilder().setRequestId(REQUEST));

        assertFenced(
                new Role.BackupCoordinator(1),
                () -> apply(backups(BackupChange.newBuilder().setFail(failure))),
                Errors.NOT_COORDINATOR);
    }

    @Test
    void aPartitionLeaderIsFencedByTheNextLeaderEpoch() {
        start(FeatureLevel.NEWEST);
        assertFenced(
                new Role.PartitionLeader(PARTITION, 0),
                this::pauseAndResume,
                Errors.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void aGroupCoordinatorIsFencedByTheNextLeaderEpoch() {
        start(FeatureLevel.NEWEST);
        assertFenced(
                new Role.GroupCoordinator("g", 0), this::pauseAndResume, Errors.NOT_COORDINATOR);
    }

    @Test
    void aGroupCommandIsFencedByItsOwnEpochAtEveryLevel() {
        start(FeatureLevel.CLUSTER_LINKS.number());
        pauseAndResume();
        assertRejected(new SubmittedCommand(new DeleteGroup("g", 0)), Errors.NOT_COORDINATOR);
    }

    @Test
    void aTransactionCoordinatorIsFencedByTheNextLeaderEpoch() {
        start(FeatureLevel.NEWEST);
        assertFenced(
                Role.TransactionCoordinator.of("x", state.image()),
                this::pauseAndResume,
                Errors.NOT_COORDINATOR);
    }

    @Test
    void theSubstituteOfATransactionCoordinatorIsFencedInTheSameLeaderEpoch() {
        start(FeatureLevel.NEWEST);
        apply(node(3, 3, null));
        apply(unfence(3, state.image()));
        apply(fence(1, state.image()));

        assertFenced(
                Role.TransactionCoordinator.of("x", state.image()),
                () -> apply(fence(2, state.image())),
                Errors.NOT_COORDINATOR);
    }

    static List<MetadataCommand> commandsOfRoles() {
        return List.of(
                new InitProducerId("x", 1_000, null, 0),
                new ConfirmTxnMarkers(List.of()),
                new MetadataCommand.FenceNode(2, 2),
                new ChangeBalancer(new BalancerCommand.MoveReplicas(List.of())),
                link(LinkChange.newBuilder().setReport(LinkReport.getDefaultInstance())),
                backups(BackupChange.newBuilder().setSettle(1)));
    }

    @ParameterizedTest
    @MethodSource("commandsOfRoles")
    void rejectsACommandWithoutItsRole(MetadataCommand command) {
        start(FeatureLevel.NEWEST);
        assertRejected(new SubmittedCommand(command), Errors.INVALID_REQUEST);
    }

    /// Nodes of the previous release must reach the same state.
    @Test
    void anEarlierLevelHasNoRolesInItsLogOrState() {
        start(FeatureLevel.ROLE_EPOCHS.number() - 1);
        pauseAndResume();
        forcePromotion();
        var command = fence(2, state.image());

        var submitted = SubmittedCommand.at(state.image(), new Role.Controller(term), command);

        assertThat(submitted).isEqualTo(new SubmittedCommand(command));
        assertThat(submit(submitted)).isInstanceOf(Outcome.Accepted.class);
        assertThat(state.image().parts().firstBrokerEpoch()).isZero();
        assertThat(state.image().links().link(LINK).getCutoverId()).isZero();
    }
}
