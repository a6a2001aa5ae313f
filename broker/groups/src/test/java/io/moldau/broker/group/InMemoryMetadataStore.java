package io.moldau.broker.group;

import io.moldau.env.HostPort;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.CommittedOffsets;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.ImageListener;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.AlterPartition;
import io.moldau.metadata.MetadataCommand.CreateTopic;
import io.moldau.metadata.MetadataCommand.FenceNode;
import io.moldau.metadata.MetadataCommand.IsrMember;
import io.moldau.metadata.MetadataCommand.RegisterNode;
import io.moldau.metadata.MetadataCommand.UnfenceNode;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.NodeEndpoint;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.Role;
import io.moldau.metadata.SubmittedCommand;
import io.moldau.metadata.machine.MetadataState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;

/// A metadata store without a Raft log. It applies commands immediately, or holds them until they
/// are released.
public final class InMemoryMetadataStore implements MetadataStore {
    private static final int COORDINATOR_PARTITIONS = 5;

    private final MetadataState state = new MetadataState();
    private final Deque<Runnable> held = new ArrayDeque<>();
    private final List<MetadataCommand> applied = new ArrayList<>();
    private final List<ImageListener> listeners = new CopyOnWriteArrayList<>();
    private final List<CompletableFuture<Outcome>> inFlight = new ArrayList<>();
    private final List<CompletableFuture<?>> barriers = new ArrayList<>();
    private boolean holding;
    private volatile long term = 1;
    private boolean hasLeader = true;

    /// Creates a cluster with node 1, which listens on `PLAINTEXT` at `broker:9092`.
    public InMemoryMetadataStore() {
        apply(
                RegisterNode.standalone(
                        1,
                        Uuid.randomUuid(),
                        Uuid.randomUuid(),
                        List.of(
                                new NodeEndpoint(
                                        "PLAINTEXT", "broker", 9092, SecurityProtocol.PLAINTEXT)),
                        null,
                        -1));
    }

    public Uuid withTopic(String name, int partitions) {
        var id = Uuid.randomUuid();
        apply(CreateTopic.withAutomaticPlacement(name, id, partitions, 1, Map.of(), 1));
        return id;
    }

    /// Creates `__consumer_offsets` with these replicas for every partition. The first replica is
    /// the leader.
    public InMemoryMetadataStore withOffsetsTopic(Integer... replicas) {
        apply(
                new CreateTopic(
                        Topic.GROUP_METADATA_TOPIC_NAME,
                        Uuid.randomUuid(),
                        -1,
                        (short) -1,
                        Collections.nCopies(COORDINATOR_PARTITIONS, List.of(replicas)),
                        Map.of(),
                        1));
        return this;
    }

    /// Registers and unfences a node at `broker<id>:9092`.
    public InMemoryMetadataStore withNode(int id) {
        return withNode(id, null);
    }

    public InMemoryMetadataStore withNode(int id, @Nullable String rack) {
        var registered =
                apply(
                        new RegisterNode(
                                id,
                                Uuid.randomUuid(),
                                Uuid.randomUuid(),
                                List.of(
                                        new NodeEndpoint(
                                                "PLAINTEXT",
                                                "broker" + id,
                                                9092,
                                                SecurityProtocol.PLAINTEXT)),
                                new HostPort("broker" + id, 9094),
                                rack,
                                FeatureLevel.NEWEST,
                                -1,
                                true));
        apply(new UnfenceNode(id, ((Outcome.NodeRegistered) registered).nodeEpoch()));
        return this;
    }

    /// Fences the node, which moves the leadership of its partitions to other nodes.
    public void fence(int id) {
        apply(new FenceNode(id, image().node(id).nodeEpoch()));
    }

    /// Returns the fenced node `id` to the ISR and fences the current leader `other`, so that `id`
    /// leads again.
    public void restoreLeader(int id, int other) {
        rejoinIsr(id, other);
        fence(other);
    }

    /// Unfences node `id` and adds it to the ISRs of `__consumer_offsets`, whose leader is `other`.
    public void rejoinIsr(int id, int other) {
        apply(new UnfenceNode(id, image().node(id).nodeEpoch()));
        var topic = image().topic(Topic.GROUP_METADATA_TOPIC_NAME);
        for (int i = 0; i < topic.partitions().size(); i++) {
            var partition = topic.partitions().get(i);
            apply(
                    new AlterPartition(
                            topic.id(),
                            i,
                            partition.leaderEpoch(),
                            partition.partitionEpoch(),
                            List.of(member(id), member(other))));
        }
    }

    private IsrMember member(int id) {
        return new IsrMember(id, image().node(id).nodeEpoch());
    }

    public Role.Controller controllerRole() {
        return new Role.Controller(term);
    }

    /// Starts a new term, in which the held commands are then applied.
    public synchronized void electController() {
        term = term + 1;
    }

    public void loseMajority() {
        hasLeader = false;
    }

    @Override
    public boolean hasLeader() {
        return hasLeader;
    }

    public void onPublished(ImageListener listener) {
        listeners.add(listener);
    }

    @Override
    public ClusterImage image() {
        return state.image();
    }

    @Override
    public CommittedOffsets offsets() {
        return state.offsets();
    }

    @Override
    public synchronized CompletableFuture<?> barrier() {
        var reached = new CompletableFuture<Void>();
        barriers.add(reached);
        held.add(() -> reached.complete(null));
        if (!holding) {
            release();
        }
        return reached;
    }

    @Override
    public CompletableFuture<Outcome> submit(Role role, MetadataCommand command) {
        return append(SubmittedCommand.at(image(), role, command));
    }

    private synchronized CompletableFuture<Outcome> append(SubmittedCommand command) {
        var done = new CompletableFuture<Outcome>();
        inFlight.add(done);
        held.add(() -> done.complete(apply(command)));
        if (!holding) {
            release();
        }
        return done;
    }

    /// Holds commands and barriers until [#release()].
    public synchronized void hold() {
        holding = true;
    }

    /// Applies the held commands, and applies further commands immediately.
    public synchronized void release() {
        holding = false;
        while (!held.isEmpty()) {
            held.poll().run();
        }
    }

    /// Fails the futures of the in-flight commands with an unknown outcome. The commands are still
    /// applied later.
    public synchronized void failInFlight() {
        inFlight.forEach(future ->
                future.completeExceptionally(new IllegalStateException("outcome unknown")));
    }

    /// Like [#failInFlight()], but the commands are never applied.
    public synchronized void dropInFlight() {
        failInFlight();
        held.clear();
    }

    /// Fails the held barriers.
    public synchronized void failBarriers() {
        List.copyOf(barriers)
                .forEach(future -> future.completeExceptionally(new TimeoutException()));
    }

    /// Applies the oldest held command, and keeps holding the others.
    public synchronized void releaseFirst() {
        held.remove().run();
    }

    /// Rejects the held commands without applying them.
    public synchronized void rejectInFlight(Errors error) {
        held.clear();
        List.copyOf(inFlight)
                .forEach(future -> future.complete(new Outcome.Rejected(error, error.message())));
    }

    public synchronized int heldCount() {
        return held.size();
    }

    public synchronized List<MetadataCommand> applied() {
        return List.copyOf(applied);
    }

    public Outcome apply(MetadataCommand command) {
        return apply(command, () -> state.apply(command));
    }

    private Outcome apply(SubmittedCommand submitted) {
        return apply(submitted.command(), () -> state.apply(submitted, term));
    }

    private synchronized Outcome apply(MetadataCommand command, Supplier<Outcome> change) {
        var before = state.image();
        applied.add(command);
        var outcome = change.get();
        state.advanceTo(applied.size());
        listeners.forEach(listener -> listener.onImageChanged(before, state.image()));
        return outcome;
    }
}
