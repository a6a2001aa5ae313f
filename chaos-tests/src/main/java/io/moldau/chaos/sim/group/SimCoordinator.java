package io.moldau.chaos.sim.group;

import io.moldau.broker.coordinator.CoordinatorSeat;
import io.moldau.broker.group.GroupCoordinator;
import io.moldau.broker.group.GroupSettings;
import io.moldau.broker.shard.Shards;
import io.moldau.chaos.sim.cluster.NodePart;
import io.moldau.chaos.sim.cluster.ShardDriver;
import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.cluster.SimNode;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.CommittedOffsets;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataState;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.Outcome;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs the production group coordinator on one node, on shards without threads. It uses its own
/// metadata state, to which it applies every command, as each real node does.
final class SimCoordinator implements NodePart {
    private static final int SHARDS = 2;

    private final SimNode node;
    private final SimCluster cluster;
    private final GroupSettings settings;
    private final GroupJudge judge;
    private final Map<String, Term> terms = new HashMap<>();
    private MetadataState state;
    private int applied;
    private @Nullable ShardDriver driver;
    private @Nullable GroupCoordinator coordinator;
    private MetadataStore store;
    private boolean started;

    SimCoordinator(SimNode node, SimCluster cluster, GroupSettings settings, GroupJudge judge) {
        this.node = node;
        this.cluster = cluster;
        this.settings = settings;
        this.judge = judge;
        state = new MetadataState();
        cluster.firstCommands().forEach(state::apply);
        state.reached(0);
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
        terms.clear();
        started = false;
        var clock = ShardDriver.clockOf(node);
        var shards = Shards.driven(SHARDS, "groups", clock);
        driver = new ShardDriver(node, cluster.timeline(), shards, () -> {});
        store = cluster.rules().groupStore(new Store());
        coordinator = new GroupCoordinator(node.id(), shards, store, settings, clock);
    }

    @Override
    public void onRegistered() {
        if (!started) {
            started = true;
            noteEpochs();
            coordinator.start();
            drive();
        }
    }

    @Override
    public void onApplied(int index) {
        var before = store == null ? state.image() : store.image();
        for (; applied < index; applied++) {
            state.apply(cluster.metadata().command(applied + 1));
            state.reached(applied + 1L);
        }
        published(before);
    }

    /// Replaces the metadata state with another node's snapshot, instead of applying the missed
    /// commands.
    void jump(MetadataState snapshot, int index) {
        var before = store == null ? state.image() : store.image();
        state = snapshot;
        applied = index;
        published(before);
    }

    private void published(ClusterImage before) {
        if (coordinator != null) {
            noteEpochs();
            coordinator.published(before, store.image());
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
        terms.clear();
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
    ///     null if this node was not the coordinator
    <T> void ask(
            String group,
            Request<T> request,
            @Nullable BiConsumer<T, Term> reply,
            Consumer<Throwable> failure) {
        if (coordinator == null) {
            return;
        }
        long life = node.life();
        var _ =
                request.of(coordinator)
                        .whenComplete((answer, refused) -> {
                            var term = terms.get(group);
                            Runnable told =
                                    refused == null
                                            ? () -> reply.accept(answer, term)
                                            : () -> failure.accept(refused);
                            cluster.timeline().in(0, () -> ifAlive(life, told));
                        });
        drive();
    }

    private void ifAlive(long life, Runnable action) {
        if (node.lives(life)) {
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
        long life = node.life();
        var asked = coordinator;
        var _ =
                store.barrier()
                        .whenComplete((_, unknown) ->
                                cluster.timeline()
                                        .in(
                                                0,
                                                () -> {
                                                    if (node.lives(life)) {
                                                        boolean here =
                                                                unknown == null
                                                                        && asked.coordinates(group);
                                                        reply.accept(here ? store.offsets() : null);
                                                    }
                                                }));
    }

    /// Describes the group for a failure message, if this node is its coordinator.
    Optional<String> view(String group) {
        if (coordinator == null || !coordinator.coordinates(group)) {
            return Optional.empty();
        }
        var described = coordinator.describe(group);
        drive();
        return Optional.of("node %s: %s".formatted(node.id(), described.getNow(Optional.empty())));
    }

    // ---- coordinator epochs, for the checkers ----

    /// The state of one coordinator epoch of a group on this node.
    static final class Term {
        final int epoch;
        final long sinceMs;

        /// False once a join or leave request has arrived, after which the generation may change.
        boolean quiet = true;

        Term(int epoch, long sinceMs) {
            this.epoch = epoch;
            this.sinceMs = sinceMs;
        }
    }

    private void noteEpochs() {
        if (!started) {
            return;
        }
        for (var group : judge.groups()) {
            var seat = CoordinatorSeat.of(group, state.image()).orElseThrow();
            var term = terms.get(group);
            if (seat.node() != node.id()) {
                terms.remove(group);
            } else if (term == null || term.epoch != seat.epoch()) {
                terms.put(group, new Term(seat.epoch(), node.nowMs()));
                judge.onTakeover(group, node, seat.epoch(), state.image().group(group));
            }
        }
    }

    Term term(String group) {
        return terms.get(group);
    }

    /// The metadata store that the production coordinator uses.
    private final class Store implements MetadataStore {
        private final long life = node.life();

        @Override
        public ClusterImage image() {
            return state.image();
        }

        @Override
        public CommittedOffsets offsets() {
            return state.offsets();
        }

        @Override
        public CompletableFuture<?> barrier() {
            var reached = new CompletableFuture<Outcome>();
            node.catchUp(outcome -> complete(reached, outcome));
            return reached;
        }

        @Override
        public CompletableFuture<Outcome> submit(MetadataCommand command) {
            var decided = new CompletableFuture<Outcome>();
            node.submitInTurn(command, outcome -> complete(decided, outcome));
            return decided;
        }

        private void complete(CompletableFuture<Outcome> waiting, Outcome outcome) {
            if (!node.lives(life)) {
                return;
            }
            if (outcome == null) {
                waiting.completeExceptionally(new IllegalStateException("metadata request timed out; the outcome is unknown"));
            } else {
                waiting.complete(outcome);
            }
            drive();
        }
    }

    /// Creates a coordinator on each node, and returns them in node ID order.
    static List<SimCoordinator> of(SimCluster cluster, GroupSettings settings, GroupJudge judge) {
        var all =
                cluster.nodes().stream()
                        .map(node -> new SimCoordinator(node, cluster, settings, judge))
                        .toList();
        all.forEach(part -> part.node.attach(part));
        return all;
    }
}
