package io.moldau.chaos.sim.group;

import io.moldau.broker.group.GroupCoordinator;
import io.moldau.broker.group.GroupCoordinatorSettings;
import io.moldau.broker.shard.Shards;
import io.moldau.chaos.sim.cluster.NodeComponent;
import io.moldau.chaos.sim.cluster.ShardDriver;
import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.cluster.SimMetadataStore;
import io.moldau.chaos.sim.cluster.SimNode;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.CommittedOffsets;
import io.moldau.metadata.CoordinatorPartition;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.machine.MetadataState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Runs the production group coordinator on one node, on shards without threads. It uses its own
/// metadata state, to which it applies every command, as each real node does.
final class SimGroupCoordinator implements NodeComponent {

    private final SimNode node;
    private final SimCluster cluster;
    private final GroupCoordinatorSettings settings;
    private final GroupInvariantChecker checker;
    private final Map<String, EpochState> epochStates = new HashMap<>();
    private MetadataState state;
    private int applied;
    private @Nullable ShardDriver driver;
    private @Nullable GroupCoordinator coordinator;
    private MetadataStore store;
    private boolean started;

    SimGroupCoordinator(
            SimNode node,
            SimCluster cluster,
            GroupCoordinatorSettings settings,
            GroupInvariantChecker checker) {
        this.node = node;
        this.cluster = cluster;
        this.settings = settings;
        this.checker = checker;
        state = new MetadataState();
        cluster.bootstrapCommands().forEach(state::apply);
        state.advanceTo(0);
    }

    SimNode node() {
        return node;
    }

    MetadataState state() {
        return state;
    }

    int applied() {
        return applied;
    }

    // ---- node lifecycle ----

    @Override
    public void onStart() {
        epochStates.clear();
        started = false;
        var clock = ShardDriver.clockOf(node);
        var shards = Shards.driven(cluster.scenario().shardsOf(node.id()), "groups", clock);
        driver = new ShardDriver(node, cluster.scheduler(), shards, () -> {});
        store = cluster.hooks().groupStore(newStore());
        coordinator = new GroupCoordinator(node.id(), shards, store, settings, clock);
    }

    @Override
    public void onRegistered() {
        if (!started) {
            started = true;
            updateEpochStates();
            coordinator.start();
            drive();
        }
    }

    @Override
    public void onApplied(int index) {
        var before = store == null ? state.image() : store.image();
        for (; applied < index; applied++) {
            state.apply(cluster.metadata().command(applied + 1));
            state.advanceTo(applied + 1L);
        }
        onPublished(before);
    }

    /// Replaces the metadata state with another node's snapshot, instead of applying the missed
    /// commands.
    void installSnapshot(MetadataState snapshot, int index) {
        var before = store == null ? state.image() : store.image();
        state = snapshot;
        applied = index;
        onPublished(before);
    }

    private void onPublished(ClusterImage before) {
        if (coordinator != null) {
            updateEpochStates();
            coordinator.onImageChanged(before, store.image());
            drive();
        }
    }

    @Override
    public void onClose() {
        if (coordinator != null) {
            coordinator.close();
            drive();
        }
    }

    @Override
    public void onStop() {
        coordinator = null;
        driver = null;
        started = false;
        epochStates.clear();
    }

    private void drive() {
        if (driver != null) {
            driver.drive();
        }
    }

    // ---- client requests ----

    /// Calls the coordinator. The result is delivered as a separate event, so that the future
    /// cannot swallow a violation. The coordinator epoch may have changed by then.
    ///
    /// @param reply receives the response and the epoch state in which it was produced, which is
    ///   null if this node was not the coordinator
    <T> void call(
            String group,
            Request<T> request,
            @Nullable BiConsumer<T, EpochState> reply,
            Consumer<Throwable> onFailure) {
        if (coordinator == null) {
            return;
        }
        long incarnation = node.incarnation();
        var _ =
                request.of(coordinator)
                        .whenComplete((response, error) -> {
                            var epochState = epochStates.get(group);
                            Runnable callback =
                                    error == null
                                            ? () -> reply.accept(response, epochState)
                                            : () -> onFailure.accept(error);
                            cluster.schedule(0, () -> ifAlive(incarnation, callback));
                        });
        drive();
    }

    private void ifAlive(long incarnation, Runnable action) {
        if (node.isRunning(incarnation)) {
            action.run();
        }
    }

    /// One call to the coordinator.
    interface Request<T> {
        CompletableFuture<T> of(GroupCoordinator coordinator);
    }

    /// Fetches a group's offsets as the `OffsetFetch` handler does.
    ///
    /// @param reply receives null if the client must rediscover the coordinator
    void fetchOffsets(String group, @Nullable Consumer<CommittedOffsets> reply) {
        if (coordinator == null) {
            return;
        }
        long incarnation = node.incarnation();
        var current = coordinator;
        Consumer<Throwable> respond =
                error -> {
                    if (node.isRunning(incarnation)) {
                        boolean isCoordinator = error == null && current.coordinates(group);
                        reply.accept(isCoordinator ? store.offsets() : null);
                    }
                };
        var _ =
                store.barrier()
                        .whenComplete(
                                (_, error) -> cluster.schedule(0, () -> respond.accept(error)));
    }

    /// Describes the group for a failure message, if this node is its coordinator.
    Optional<String> describe(String group) {
        if (coordinator == null || !coordinator.coordinates(group)) {
            return Optional.empty();
        }
        var described = coordinator.describe(group);
        drive();
        return Optional.of("node %s: %s".formatted(node.id(), described.getNow(Optional.empty())));
    }

    // ---- coordinator epochs, for the checkers ----

    private void updateEpochStates() {
        if (!started) {
            return;
        }
        for (var group : checker.groups()) {
            var coordinatorPartition = CoordinatorPartition.of(group, state.image()).orElseThrow();
            var epochState = epochStates.get(group);
            if (coordinatorPartition.node() != node.id()) {
                epochStates.remove(group);
            } else if (epochState == null || epochState.epoch != coordinatorPartition.epoch()) {
                epochStates.put(group, new EpochState(coordinatorPartition.epoch(), node.nowMs()));
                checker.onTakeover(
                        group, node, coordinatorPartition.epoch(), state.image().group(group));
            }
        }
    }

    EpochState epochState(String group) {
        return epochStates.get(group);
    }

    /// Returns the store for the production coordinator. Its futures do not complete after a crash.
    private MetadataStore newStore() {
        long incarnation = node.incarnation();
        UnaryOperator<Consumer<Outcome>> whileAlive =
                reply -> outcome -> ifAlive(incarnation, () -> reply.accept(outcome));
        return new SimMetadataStore(
                () -> state.image(),
                () -> state.offsets(),
                reply -> node.catchUp(whileAlive.apply(reply)),
                (command, reply) -> node.submitInOrder(command, whileAlive.apply(reply)),
                this::drive);
    }

    /// Creates a coordinator on each node, and returns them in node ID order.
    static List<SimGroupCoordinator> of(
            SimCluster cluster, GroupCoordinatorSettings settings, GroupInvariantChecker checker) {
        var all =
                cluster.nodes().stream()
                        .map(node -> new SimGroupCoordinator(node, cluster, settings, checker))
                        .toList();
        all.forEach(component -> component.node.attach(component));
        return all;
    }
}
