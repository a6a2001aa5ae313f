package io.moldau.broker.group.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.ChangeShareGroup;
import io.moldau.metadata.MetadataCommand.CreatePartitions;
import io.moldau.metadata.MetadataCommand.CreateTopic;
import io.moldau.metadata.MetadataCommand.GroupCommand;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.MetadataCommand.RegisterNode;
import io.moldau.metadata.MetadataCommand.SetClusterId;
import io.moldau.metadata.codec.CommandCodec;
import io.moldau.metadata.machine.MetadataState;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ShareGroupTest {
    private static final int SESSION_MS = 1_000;
    private static final int MAX_PARTITIONS = 10;
    private static final ShareGroupSettings SETTINGS =
            new ShareGroupSettings(SESSION_MS, 100, 0, 200, MAX_PARTITIONS);

    private final MetadataState state = new MetadataState();
    private ShareGroup group = ShareGroup.created("workers");
    private long nowMs;

    @BeforeEach
    void createCluster() {
        state.apply(new SetClusterId("cluster"));
        state.apply(
                RegisterNode.standalone(1, new Uuid(1, 1), new Uuid(2, 2), List.of(), null, -1));
        state.apply(new RaiseFeatureLevel("cluster", FeatureLevel.MINIMUM));
        createTopic("jobs", 2);
    }

    private void createTopic(String name, int partitions) {
        state.apply(
                CreateTopic.withAutomaticPlacement(
                        name, new Uuid(5, name.hashCode()), partitions, 1, Map.of(), 0));
    }

    private void expandJobs(int partitions) {
        state.apply(new CreatePartitions("jobs", partitions, List.of(), 0));
    }

    private ShareHeartbeatResult send(String member, int epoch, @Nullable List<String> topics) {
        var result =
                group.heartbeat(
                        new ShareHeartbeat(member, epoch, null, topics, "client", "host"),
                        state.image(),
                        SETTINGS,
                        nowMs);
        save();
        return result;
    }

    private ShareHeartbeatResult join(String member, String... topics) {
        return send(member, ShareHeartbeat.JOINING, List.of(topics));
    }

    private ChangeShareGroup takeCommand() {
        return new ChangeShareGroup(group.takeChange(), MetadataCommand.ANY_COORDINATOR);
    }

    private void save() {
        while (group.isUnsaved() || group.hasPartialSave()) {
            state.apply(takeCommand());
        }
    }

    private long sharePartitions() {
        return state.image().shareGroups().partitionCount();
    }

    @Test
    void memberKeepsItsEpochAndPartitionsWithANewCoordinator() {
        var joined = join("a", "jobs");
        group =
                ShareGroup.restored(
                        state.image().shareGroups().group("workers"),
                        state.image(),
                        SETTINGS,
                        nowMs);

        var result = send("a", joined.memberEpoch(), null);

        assertThat(result.memberEpoch()).isEqualTo(joined.memberEpoch());
        assertThat(result.assignment()).hasSize(2).isEqualTo(joined.assignment());
    }

    /// A new coordinator may assign other partitions in the same epoch, so the epoch of a heartbeat
    /// does not show that the previous response has arrived.
    @Test
    void newCoordinatorRepeatsTheAssignmentUntilTheEpochChanges() {
        var joined = join("a", "jobs");
        group =
                ShareGroup.restored(
                        state.image().shareGroups().group("workers"),
                        state.image(),
                        SETTINGS,
                        nowMs);
        var lost = send("a", joined.memberEpoch(), null);

        var result = send("a", joined.memberEpoch(), null);

        assertThat(result.assignment()).hasSize(2).isEqualTo(lost.assignment());
    }

    @Test
    void topicThatIsCreatedAfterTheSubscriptionCountsAgainstTheLimit() {
        int epoch = join("a", "jobs", "later").memberEpoch();
        createTopic("later", MAX_PARTITIONS);

        assertThat(send("a", epoch, null).error()).isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS);
        assertThat(join("b", "jobs").error()).isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS);
        assertThat(send("a", epoch, List.of("jobs")).error()).isEqualTo(Errors.NONE);
        assertThat(sharePartitions()).isEqualTo(2);
    }

    @Test
    void addedPartitionsAreAdmittedUpToTwiceTheLimit() {
        int epoch = join("a", "jobs").memberEpoch();
        expandJobs(2 * MAX_PARTITIONS);
        var admitted = send("a", epoch, null);
        expandJobs(2 * MAX_PARTITIONS + 1);

        var rejected = send("a", admitted.memberEpoch(), null);

        assertThat(admitted.assignment()).hasSize(2 * MAX_PARTITIONS);
        assertThat(rejected.error()).isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS);
        assertThat(sharePartitions()).isEqualTo(2 * MAX_PARTITIONS);
    }

    @Test
    void sessionTimeoutCreatesNoSharePartitions() {
        join("a", "jobs");
        nowMs = SESSION_MS - 1;
        join("b", "jobs");
        expandJobs(3 * MAX_PARTITIONS);

        group.expire(SESSION_MS);
        save();

        assertThat(state.image().shareGroups().group("workers").members()).containsOnlyKeys("b");
        assertThat(sharePartitions()).isEqualTo(2);
    }

    @Test
    void topicsOfAFailedSaveAreInTheNextOne() {
        group.heartbeat(
                new ShareHeartbeat("a", 0, null, List.of("jobs"), "client", "host"),
                state.image(),
                SETTINGS,
                nowMs);

        group.onNotSaved(group.takeChange());
        save();

        assertThat(sharePartitions()).isEqualTo(2);
    }

    @Test
    void subscriptionsOfAllMembersFitIntoOneCommand() {
        var topics = IntStream.range(0, 50).mapToObj(i -> i + "x".repeat(30_000)).toList();
        int fitting = GroupCommand.COMPRESSIBLE_BYTES_MAX / (50 * 30_002);

        var errors =
                IntStream.rangeClosed(0, fitting)
                        .mapToObj(i ->
                                group.heartbeat(
                                                new ShareHeartbeat(
                                                        "m" + i, 0, null, topics, "client", "host"),
                                                state.image(),
                                                SETTINGS,
                                                nowMs)
                                        .error())
                        .toList();

        assertThat(errors.subList(0, fitting)).containsOnly(Errors.NONE);
        assertThat(errors.getLast()).isEqualTo(Errors.GROUP_MAX_SIZE_REACHED);
        assertThat(CommandCodec.encode(takeCommand()).getSerializedSize()).isLessThan(8 << 20);
    }

    @Test
    void aLargeSaveIsSplitAndRepeatsTheRestAfterAFailure() {
        for (var id : List.of("a", "b", "c")) {
            var topics = IntStream.range(0, 50).mapToObj(i -> id + i + "x".repeat(30_000)).toList();
            var _ =
                    group.heartbeat(
                            new ShareHeartbeat(
                                    id, ShareHeartbeat.JOINING, null, topics, "client", "host"),
                            state.image(),
                            SETTINGS,
                            nowMs);
        }

        var first = group.takeChange();

        assertThat(first.changed()).hasSize(1);
        group.onNotSaved(first);
        save();
        assertThat(state.image().shareGroups().group("workers").members())
                .containsOnlyKeys("a", "b", "c");
    }

    @Test
    void memberBytesFollowSubscriptionsAndDepartures() {
        int epoch = join("a", "jobs").memberEpoch();
        long before = group.memberBytes();

        send("a", epoch, List.of("jobs", "x".repeat(200)));
        assertThat(group.memberBytes()).isGreaterThan(before + 200);

        send("a", ShareHeartbeat.LEAVING, null);
        assertThat(group.memberBytes()).isZero();
    }
}
