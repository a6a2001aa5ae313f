package io.moldau.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.disk.DataDir;
import io.moldau.broker.shard.Shards;
import io.moldau.broker.storage.AssignedReplicas;
import io.moldau.broker.storage.DataDirs;
import io.moldau.broker.storage.LogManager;
import io.moldau.env.Clock;
import io.moldau.log.AppendMode;
import io.moldau.log.LogConfig;
import io.moldau.log.directory.LogDirectory;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.CreateTopic;
import io.moldau.metadata.MetadataCommand.DeleteTopic;
import io.moldau.metadata.MetadataCommand.PurgeTopic;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.MetadataCommand.RegisterNode;
import io.moldau.metadata.MetadataCommand.TrashTopic;
import io.moldau.metadata.MetadataCommand.UnfenceNode;
import io.moldau.metadata.NodeEndpoint;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.TopicImage;
import io.moldau.metadata.codec.SnapshotCodec;
import io.moldau.metadata.machine.MetadataMachine;
import io.moldau.metadata.machine.MetadataState;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Node 1 has a record of `orders`, and then receives an image that does not assign the replica to
/// it.
class DeletionProofTest {
    private static final TrashTopic TRASH = new TrashTopic(id(10), 1, 2);
    private static final DeleteTopic DELETE = new DeleteTopic(id(10));

    /// When the node receives the image.
    enum Arrival {
        WHILE_RUNNING,
        AT_START
    }

    @TempDir Path root;
    private final AssignedReplicas assigned = AssignedReplicas.inMemory();
    private Shards shards;
    private DataDir directory;
    private LogManager logs;
    private ReplicaManager replicas;

    private static Uuid id(int number) {
        return new Uuid(7, number);
    }

    private static ClusterImage after(MetadataCommand command, ClusterImage image) {
        var decision = MetadataMachine.decide(command, image);
        assertThat(decision.outcome()).isInstanceOf(Outcome.Accepted.class);
        return decision.image();
    }

    private static ClusterImage atLevel(int level) {
        var endpoint = new NodeEndpoint("PLAINTEXT", "host", 9092, SecurityProtocol.PLAINTEXT);
        var register =
                RegisterNode.standalone(1, id(1), id(2), List.of(endpoint), null, Long.MAX_VALUE);
        var image = after(new UnfenceNode(1, 1), after(register, ClusterImage.empty()));
        return after(new RaiseFeatureLevel("", level), image);
    }

    private static ClusterImage newest() {
        return atLevel(FeatureLevel.NEWEST);
    }

    private static ClusterImage withOrders(int number, ClusterImage image) {
        return after(
                new CreateTopic(
                        "orders", id(number), -1, (short) -1, List.of(List.of(1)), Map.of(), 0),
                image);
    }

    private static ClusterImage withOrdersOn(int nodeId, int epoch) {
        return withOrdersOn(nodeId, epoch, Map.of(), newest());
    }

    private static ClusterImage withOrdersOn(
            int nodeId, int epoch, Map<Integer, Integer> removals, ClusterImage image) {
        var nodes = List.of(nodeId);
        var partition =
                new PartitionImage(
                        nodeId, epoch, epoch, nodes, nodes, List.of(), List.of(), List.of(),
                        List.of(), null, null, removals);
        return new ImageEdit(image)
                .put(new TopicImage(id(10), "orders", List.of(partition)))
                .build();
    }

    private static ClusterImage snapshotOf(ClusterImage image) throws IOException {
        var state = new MetadataState();
        state.restoreImage(image);
        var bytes = new ByteArrayOutputStream();
        SnapshotCodec.write(state, bytes);
        var restored = new MetadataState();
        SnapshotCodec.read(restored, new ByteArrayInputStream(bytes.toByteArray()));
        return restored.image();
    }

    private void start(ClusterImage image) {
        shards = Shards.start(1, "test-shard", Clock.system());
        directory = DataDirs.of(LogDirectory.open(root, Clock.system(), 64));
        logs = new LogManager(List.of(directory), assigned, _ -> Runnable::run);
        replicas =
                new ReplicaManager(
                        1, shards, logs, Clock.system(), _ -> LogConfig.defaults(), (_, _) -> 1);
        replicas.start(image);
    }

    @AfterEach
    void stop() {
        shards.close();
        logs.close();
        directory.close();
    }

    private ClusterImage startWithARecord(ClusterImage image) throws IOException {
        start(image);
        var partition = replicas.partition(new TopicPartition("orders", 0));
        var batch = ReplicaManagerFixture.batch("value");
        int epoch = partition.leadership().leaderEpoch();
        long nowMs = System.currentTimeMillis();
        CompletableFuture.runAsync(
                        () -> partition.log().append(batch, AppendMode.CLIENT, epoch, nowMs),
                        partition.shard())
                .join();
        assertThat(keptDirectories()).containsExactly("orders-0");
        return image;
    }

    private void receive(ClusterImage image, Arrival arrival) {
        var next = image.at(replicas.image().appliedIndex() + 100);
        if (arrival == Arrival.AT_START) {
            stop();
            start(next);
        } else {
            replicas.onPublished(replicas.image(), next);
        }
        CompletableFuture.runAsync(() -> {}, shards.all().getFirst()).join();
        logs.deletePurgedLogs(directory);
    }

    /// Returns the directories that have a record and are not about to be deleted.
    private List<String> keptDirectories() throws IOException {
        var kept = new ArrayList<String>();
        try (var paths = Files.list(root)) {
            for (var path : paths.filter(each -> !each.toString().endsWith("-delete")).toList()) {
                var segment = path.resolve("00000000000000000000.log");
                if (Files.exists(segment) && Files.size(segment) > 0) {
                    kept.add(path.getFileName().toString());
                }
            }
        }
        return kept;
    }

    private void assertSetAside() throws IOException {
        assertThat(keptDirectories()).singleElement().asString().endsWith("-stray");
        assertThat(logs.strayCount()).isOne();
    }

    @ParameterizedTest
    @EnumSource
    void keepsATopicThatIsMissingWithoutADeletion(Arrival arrival) throws IOException {
        startWithARecord(withOrders(10, newest()));

        receive(snapshotOf(newest()), arrival);

        assertSetAside();
    }

    @ParameterizedTest
    @EnumSource
    void keepsATopicWhoseNameAnotherTopicHasTaken(Arrival arrival) throws IOException {
        startWithARecord(withOrders(10, newest()));
        var otherDeleted = after(new DeleteTopic(id(11)), withOrders(11, newest()));

        receive(snapshotOf(withOrders(12, otherDeleted)), arrival);

        assertSetAside();
    }

    @ParameterizedTest
    @EnumSource
    void keepsATopicThatIsMissingFromTheTrashWithoutAPurge(Arrival arrival) throws IOException {
        var image = startWithARecord(withOrders(10, newest()));
        receive(after(TRASH, image), Arrival.WHILE_RUNNING);

        receive(snapshotOf(newest()), arrival);

        assertSetAside();
    }

    @ParameterizedTest
    @EnumSource
    void keepsAReplicaWhoseReassignmentWasRolledBack(Arrival arrival) throws IOException {
        startWithARecord(withOrdersOn(1, 2));

        receive(snapshotOf(withOrdersOn(2, 1)), arrival);

        assertSetAside();
    }

    @ParameterizedTest
    @EnumSource
    void deletesAReplicaThatWasMoved(Arrival arrival) throws IOException {
        startWithARecord(withOrdersOn(1, 2));

        receive(snapshotOf(withOrdersOn(2, 3, Map.of(1, 3), newest())), arrival);

        assertThat(keptDirectories()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void keepsAReplicaWhoseRemovalIsNotRecordedDespiteLaterElections(Arrival arrival)
            throws IOException {
        startWithARecord(withOrdersOn(1, 2));

        receive(snapshotOf(withOrdersOn(2, 3)), arrival);

        assertSetAside();
    }

    @ParameterizedTest
    @EnumSource
    void deletesAReplicaThatWasMovedBeforeRemovalsAreRecorded(Arrival arrival) throws IOException {
        var image = atLevel(FeatureLevel.REPLICA_REMOVALS.number() - 1);
        startWithARecord(withOrdersOn(1, 2, Map.of(), image));

        receive(snapshotOf(withOrdersOn(2, 3, Map.of(), image)), arrival);

        assertThat(keptDirectories()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void deletesATopicWhoseDeletionIsInASnapshot(Arrival arrival) throws IOException {
        var image = startWithARecord(withOrders(10, newest()));

        receive(snapshotOf(after(DELETE, image)), arrival);

        assertThat(keptDirectories()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void deletesATopicWhosePurgeIsInASnapshot(Arrival arrival) throws IOException {
        var trashed = after(TRASH, startWithARecord(withOrders(10, newest())));
        receive(trashed, Arrival.WHILE_RUNNING);

        receive(snapshotOf(after(new PurgeTopic(id(10)), trashed)), arrival);

        assertThat(keptDirectories()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void atLevel10DeletesATopicWhoseDeletionItHasApplied(Arrival arrival) throws IOException {
        var image = startWithARecord(withOrders(10, atLevel(10)));

        receive(after(DELETE, image), arrival);

        assertThat(keptDirectories()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void atLevel10KeepsATopicWhoseDeletionItHasMissed(Arrival arrival) throws IOException {
        var image = startWithARecord(withOrders(10, atLevel(10)));

        receive(snapshotOf(after(DELETE, image)), arrival);

        assertSetAside();
    }
}
