package io.moldau.metadata.machine;

import static io.moldau.metadata.Images.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.Images;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.AddPartitionsToTxn;
import io.moldau.metadata.MetadataCommand.AlterConfigs;
import io.moldau.metadata.MetadataCommand.ConfigChange;
import io.moldau.metadata.MetadataCommand.EndTransaction;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.ProducerEpoch;
import io.moldau.metadata.Role;
import io.moldau.metadata.SubmittedCommand;
import io.moldau.proto.link.Handover;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.LinkSettings;
import io.moldau.proto.link.Pair;
import io.moldau.proto.link.PairRole;
import io.moldau.proto.link.PairState;
import io.moldau.proto.registry.RegistryChange;
import java.util.List;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class PairFenceTest {
    private static final long TERM = 1;
    private static final PartitionId PARTITION = new PartitionId(id(1), 0);
    private static final MetadataCommand COMMIT =
            new MetadataCommand.CommitOffsets(
                    "g", 0, -1, List.of(), MetadataCommand.ANY_COORDINATOR);

    private final MetadataState state = new MetadataState();

    @BeforeEach
    void start() {
        state.apply(Images.node(1, 1, null));
        state.apply(Images.unfence(1, state.image()));
        state.apply(new MetadataCommand.RaiseFeatureLevel("", FeatureLevel.NEWEST));
        state.apply(Images.topic("t", 1, 1, 1));
    }

    private Link become(Pair.Builder pair) {
        var link =
                Link.newBuilder()
                        .setName("dr")
                        .setSettings(LinkSettings.newBuilder().setBootstrapServers("peer:9092"))
                        .setPair(pair)
                        .build();
        var image = state.image();
        state.restoreImage(new ImageEdit(image).links(image.links().with(link)).build());
        return link;
    }

    private static Pair.Builder role(PairRole role) {
        return Pair.newBuilder().setOwn(PairState.newBuilder().setRole(role));
    }

    private static Pair.Builder handover(boolean isFrozen) {
        return role(PairRole.PRIMARY).setHandover(Handover.newBuilder().setFrozen(isFrozen));
    }

    private Outcome submit(Role role, MetadataCommand command) {
        return state.apply(new SubmittedCommand(role, command), TERM);
    }

    private Errors errorOf(Role role, MetadataCommand command) {
        return submit(role, command) instanceof Outcome.Rejected(var error, _)
                ? error
                : Errors.NONE;
    }

    private static AlterConfigs configure(ConfigResource.Type type, String name) {
        var change = ConfigChange.set("name", "1");
        return new AlterConfigs(new ConfigResource(type, name), List.of(change), false);
    }

    private static List<MetadataCommand> changesOfAnAdministrator() {
        return List.of(
                Images.topic("u", 2, 1, 1),
                new MetadataCommand.CreatePartitions("t", 2, List.of(), 1),
                configure(ConfigResource.Type.TOPIC, "t"),
                configure(ConfigResource.Type.GROUP, "g"),
                new MetadataCommand.ChangeRegistry(
                        RegistryChange.newBuilder().setNextId(7).build()),
                new MetadataCommand.DeleteTopic(id(1)));
    }

    private ProducerEpoch initProducer(String id) {
        var outcome = state.apply(new MetadataCommand.InitProducerId(id, 1_000, null, 0));
        return ((Outcome.ProducerEpochAssigned) outcome).producer();
    }

    private Errors add(String id, ProducerEpoch producer) {
        return errorOf(
                Role.TransactionCoordinator.of(id, state.image()),
                new AddPartitionsToTxn(id, producer, List.of(PARTITION), List.of(), 0));
    }

    private Errors end(String id, ProducerEpoch producer, boolean isCommit) {
        return errorOf(
                Role.TransactionCoordinator.of(id, state.image()),
                new EndTransaction(id, producer, isCommit, true, 0));
    }

    @ParameterizedTest
    @EnumSource(names = {"STANDBY", "FENCED", "REJOINING"})
    void administratorIsToldThePrimaryAndAnApplicationRetries(PairRole role) {
        become(role(role));

        for (var command : changesOfAnAdministrator()) {
            assertThat(submit(Role.NONE, command))
                    .isInstanceOfSatisfying(
                            Outcome.Rejected.class,
                            rejected -> {
                                assertThat(rejected.error()).isEqualTo(Errors.POLICY_VIOLATION);
                                assertThat(rejected.message()).endsWith("primary at peer:9092.");
                            });
        }
        assertThat(errorOf(Role.NONE, COMMIT)).isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE);
    }

    @Test
    void frozenPrimaryRejectsEveryWriteWithARetriableError() {
        become(handover(true));

        assertThat(changesOfAnAdministrator())
                .allSatisfy(command ->
                        assertThat(errorOf(Role.NONE, command)).isEqualTo(Errors.NOT_CONTROLLER));
        assertThat(errorOf(Role.NONE, COMMIT)).isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE);
    }

    @Test
    void linkControllerChangesAStandby() {
        var controller = Role.LinkController.of(TERM, become(role(PairRole.STANDBY)));

        assertThat(changesOfAnAdministrator())
                .allSatisfy(
                        command -> assertThat(errorOf(controller, command)).isEqualTo(Errors.NONE));
    }

    @Test
    void standbyChangesWhatIsLocal() {
        become(role(PairRole.STANDBY));

        assertThat(
                        List.<MetadataCommand>of(
                                Images.topic(Topic.GROUP_METADATA_TOPIC_NAME, 2, 1, 1),
                                configure(ConfigResource.Type.BROKER, ""),
                                Images.node(2, 2, null)))
                .allSatisfy(
                        command -> assertThat(errorOf(Role.NONE, command)).isEqualTo(Errors.NONE));
    }

    @Test
    void handoverLetsOpenTransactionsEndAndDelaysNewOnes() {
        var open = initProducer("open");
        var idle = initProducer("idle");
        add("open", open);

        become(handover(false));

        assertThat(add("idle", idle)).isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE);
        assertThat(add("open", open)).isEqualTo(Errors.NONE);
        assertThat(end("open", open, true)).isEqualTo(Errors.NONE);
        assertThat(errorOf(Role.NONE, COMMIT)).isEqualTo(Errors.NONE);
    }

    @Test
    void fencedClusterAbortsAndRepeatsAnOutcomeButCommitsNothing() {
        var open = initProducer("open");
        var ended = initProducer("ended");
        add("open", open);
        add("ended", ended);
        end("ended", ended, true);

        become(role(PairRole.FENCED));

        assertThat(end("open", open, true)).isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE);
        assertThat(end("open", open, false)).isEqualTo(Errors.NONE);
        assertThat(end("ended", ended, true)).isEqualTo(Errors.NONE);
    }
}
