package io.moldau.broker.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.SettingSources;
import io.moldau.broker.group.GroupUsage;
import io.moldau.broker.group.InMemoryMetadataStore;
import io.moldau.env.Clock;
import io.moldau.env.MemoryBudget;
import io.moldau.env.MemoryUse;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.metadata.MetadataCommand.CreateTopic;
import io.moldau.metadata.NodeMemory;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.PartitionCommit;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.ProducerEpoch;
import io.moldau.metadata.TopicCommits;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Node 1 has a heap of 256 MB, and receives the requests.
class MetadataMemoryTest {
    private static final long MB = 1 << 20;

    private long nowNanos;
    private final Clock clock =
            new Clock() {
                @Override
                public long wallMs() {
                    return 0;
                }

                @Override
                public long monotonicNanos() {
                    return nowNanos;
                }
            };
    private final InMemoryMetadataStore store = new InMemoryMetadataStore().withNode(2);
    private final MemoryBudget budget = MemoryBudget.of(256 * MB, 128 * MB, 1024 * MB);
    private final ClusterMemory cluster = new ClusterMemory(1, budget, store::image);
    private final MetadataMemory memory = new MetadataMemory(store, cluster, Runnable::run, clock);
    private LimitedStore limited;
    private RequestAdmission admission;

    @BeforeEach
    void wire() throws Exception {
        var config = BrokerConfig.load(SettingSources.of(Map.of()));
        limited = new LimitedStore(store, () -> config, memory);
        admission =
                new RequestAdmission(
                        store,
                        () -> CompletableFuture.completedFuture(new GroupUsage(0, 0)),
                        () -> config,
                        memory,
                        clock);
        tick();
    }

    private void tick() {
        nowNanos += TimeUnit.SECONDS.toNanos(10);
        memory.tick();
    }

    private void limitNode2(long bytes) {
        cluster.onReports(List.of(new NodeMemory(2, bytes, MB, 0)));
        tick();
    }

    private CompletableFuture<Outcome> create(String name, int partitions, Integer... nodes) {
        var assignment = Collections.nCopies(partitions, List.of(nodes));
        return limited.submit(
                new CreateTopic(name, Uuid.randomUuid(), -1, (short) -1, assignment, Map.of(), 1));
    }

    private Outcome.@Nullable Rejected commit(String group, int index, String metadata) {
        var partition =
                new OffsetCommitRequestPartition()
                        .setPartitionIndex(index)
                        .setCommittedMetadata(metadata);
        var topic = new OffsetCommitRequestTopic().setName("t").setPartitions(List.of(partition));
        var rejection =
                admission
                        .check(
                                new OffsetCommitRequestData()
                                        .setGroupId(group)
                                        .setTopics(List.of(topic)))
                        .join();
        if (rejection == null) {
            var commits =
                    new TopicCommits(
                            store.image().topic("t").id(),
                            "t",
                            List.of(new PartitionCommit(index, 1, 0, metadata)));
            store.apply(
                    new CommitOffsets(
                            group, 1, -1, List.of(commits), MetadataCommand.ANY_COORDINATOR));
        }
        return rejection;
    }

    private Outcome.@Nullable Rejected join(String group, List<String> topics) {
        return admission
                .check(
                        new ConsumerGroupHeartbeatRequestData()
                                .setGroupId(group)
                                .setMemberId("m")
                                .setSubscribedTopicNames(topics))
                .join();
    }

    @Test
    void tenThousandPartitionsFitAndTwiceAsManyDoNot() {
        assertThat(create("a", 10_000, 1).join()).isInstanceOf(Outcome.Accepted.class);

        assertThat(create("b", 10_000, 1).join()).isInstanceOf(Outcome.Rejected.class);
    }

    @Test
    void theRejectionNamesTheSmallestNodeAndTheRemedy() {
        limitNode2(MB);

        var rejection = (Outcome.Rejected) create("a", 1_000, 1, 2).join();

        assertThat(rejection.error()).isEqualTo(Errors.POLICY_VIOLATION);
        assertThat(rejection.message())
                .contains("Node 2 ", "max.metadata.bytes.per.node", "larger heap");
    }

    @Test
    void replicasCountOnlyOnTheirNodes() {
        limitNode2(MB);

        assertThat(create("a", 1_000, 1).join()).isInstanceOf(Outcome.Accepted.class);
    }

    @Test
    void aNodeThatIsRolledBackOrUnregisteredNoLongerLimits() {
        limitNode2(1);
        cluster.onReports(List.of(NodeMemory.unknown(2)));
        assertThat(create("a", 1, 1).join()).isInstanceOf(Outcome.Accepted.class);

        limitNode2(1);
        store.fence(2);
        store.apply(new MetadataCommand.UnregisterNode(2));
        cluster.onReports(List.of());
        assertThat(create("b", 1, 1).join()).isInstanceOf(Outcome.Accepted.class);
    }

    @Test
    void commandsInFlightCount() {
        limitNode2(MB);
        store.hold();
        var first = create("a", 150, 2);
        tick();

        var second = create("b", 150, 2);

        store.release();
        assertThat(first.join()).isInstanceOf(Outcome.Accepted.class);
        assertThat(second.join()).isInstanceOf(Outcome.Rejected.class);
    }

    @Test
    void deletedStateMakesRoom() {
        limitNode2(MB);
        create("a", 150, 2).join();

        limited.submit(new MetadataCommand.DeleteTopic(store.image().topic("a").id())).join();
        tick();

        assertThat(create("b", 150, 2).join()).isInstanceOf(Outcome.Accepted.class);
    }

    @Test
    void offsetsWithLargeMetadataStopAtTheLimit() {
        store.withTopic("t", 1_000);
        limitNode2(8 * MB);
        var metadata = "m".repeat(4_096);

        int admitted = 0;
        while (admitted < 10_000
                && commit("g" + admitted / 1_000, admitted % 1_000, metadata) == null) {
            admitted++;
        }

        assertThat(admitted).isBetween(1_000, 2_048);
        assertThat(commit("g0", 0, "n".repeat(4_096))).isNull();
    }

    @Test
    void runningApplicationsContinueFarAboveTheLimit() {
        store.withTopic("t", 5_000);
        assertThat(commit("old", 0, "")).isNull();

        limitNode2(100_000);

        assertThat(commit("old", 0, "short")).isNull();
        assertThat(join("old", List.of("t"))).isNull();
        assertThat(create(Topic.GROUP_METADATA_TOPIC_NAME, 50, 2).join())
                .isInstanceOf(Outcome.Accepted.class);
        assertThat(commit("old", 0, "m".repeat(4_096))).isNotNull();
        assertThat(commit("new", 0, "")).isNotNull();
        assertThat(join("new", List.of("t"))).isNotNull();
        assertThat(join("old", List.of("t".repeat(20_000)))).isNotNull();
    }

    @Test
    void theAccountHasTheUsageOfThisNode() {
        create("a", 100, 1).join();

        tick();

        assertThat(budget.account(MemoryUse.METADATA).usedBytes())
                .isBetween(100L * Footprint.REPLICA_BYTES, 200L * Footprint.REPLICA_BYTES);
    }

    @Test
    void aFullFollowerStopsNewProducersOfItsCrowdedPartitionsFirst() {
        create("replicated", 1, 1, 2).join();
        create("local", 1, 1).join();
        var producers = new ProducerAdmission(cluster, store::image);
        var replicated = new TopicPartition("replicated", 0);

        cluster.onReports(List.of(new NodeMemory(2, MB, 800, 700)));
        assertThat(producers.rejectNewProducer(replicated, 1_000))
                .contains("node 2 ", "producer.id.expiration.ms");
        assertThat(producers.rejectNewProducer(replicated, 999)).isNull();

        cluster.onReports(List.of(new NodeMemory(2, MB, 800, 800)));
        assertThat(producers.rejectNewProducer(replicated, 0)).isNotNull();
        assertThat(producers.rejectNewProducer(new TopicPartition("local", 0), 1_000)).isNull();

        store.fence(2);
        assertThat(producers.rejectNewProducer(replicated, 1_000)).isNull();
    }

    @Test
    void smallTransactionsNeedNoRoom() {
        var partition = new PartitionId(Uuid.randomUuid(), 0);
        var producer = new ProducerEpoch(1, (short) 0);
        var small =
                new MetadataCommand.AddPartitionsToTxn(
                        "t", producer, List.of(partition), List.of(), 0);
        var large =
                new MetadataCommand.AddPartitionsToTxn(
                        "t", producer, Collections.nCopies(100, partition), List.of(), 0);

        assertThat(CommandGrowth.ofExistingState(small, store.image())).isZero();
        assertThat(CommandGrowth.ofExistingState(large, store.image())).isPositive();
    }
}
