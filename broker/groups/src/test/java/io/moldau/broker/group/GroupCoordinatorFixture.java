package io.moldau.broker.group;

import static io.moldau.broker.group.GroupSettingsVariants.withInitialRebalanceDelayMs;

import io.moldau.broker.shard.Shards;
import io.moldau.env.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;

/// Group coordinators on running shards that share one metadata store. Node 1 leads every partition
/// of `__consumer_offsets` until it is fenced. The wall clock can be moved ahead.
final class GroupCoordinatorFixture implements AutoCloseable {
    static final GroupCoordinatorSettings SETTINGS =
            withInitialRebalanceDelayMs(GroupCoordinatorSettings.defaults(), 0);

    /// A task can submit further tasks, up to this depth.
    private static final int TASK_DEPTH_MAX = 3;

    final AtomicLong wallAheadMs = new AtomicLong();
    final Clock clock =
            new Clock() {
                @Override
                public long wallMs() {
                    return Clock.system().wallMs() + wallAheadMs.get();
                }

                @Override
                public long monotonicNanos() {
                    return Clock.system().monotonicNanos();
                }
            };
    final Shards shards = Shards.start(2, "test-groups", clock);
    final InMemoryMetadataStore store = new InMemoryMetadataStore();

    /// The id of topic `t`.
    final Uuid topicId;

    private final List<GroupCoordinator> coordinators = new ArrayList<>();

    /// @param partitions of topic `t`
    GroupCoordinatorFixture(int nodes, int partitions) {
        IntStream.rangeClosed(2, nodes).forEach(store::withNode);
        store.withOffsetsTopic(IntStream.rangeClosed(1, nodes).boxed().toArray(Integer[]::new));
        topicId = store.withTopic("t", partitions);
    }

    /// Creates a coordinator that is not started yet.
    GroupCoordinator create(int node, GroupCoordinatorSettings settings) {
        var coordinator = new GroupCoordinator(node, shards, store, settings, clock);
        store.onPublished(coordinator);
        coordinators.add(coordinator);
        return coordinator;
    }

    GroupCoordinator start(int node) {
        return start(node, SETTINGS);
    }

    GroupCoordinator start(int node, GroupCoordinatorSettings settings) {
        var coordinator = create(node, settings);
        coordinator.start();
        awaitTasks();
        return coordinator;
    }

    ClassicGroupClient client(GroupCoordinator coordinator) {
        return new ClassicGroupClient(coordinator, clock, topicId);
    }

    /// Runs the offset expiry as if `aheadMs` had elapsed, and waits for it to complete.
    void expireOffsets(long aheadMs, GroupCoordinator... nodes) {
        wallAheadMs.set(aheadMs);
        List.of(nodes).forEach(GroupCoordinator::expireOffsets);
        awaitTasks();
    }

    void awaitTasks() {
        for (int round = 0; round < TASK_DEPTH_MAX; round++) {
            shards.all()
                    .forEach(shard ->
                            ClassicGroupClient.resultOf(
                                    CompletableFuture.runAsync(() -> {}, shard)));
        }
    }

    @Override
    public void close() {
        coordinators.forEach(GroupCoordinator::close);
        shards.close();
    }
}
