package io.moldau.chaos.sim.cluster;

import io.grpc.ServerServiceDefinition;
import io.moldau.broker.storage.AssignedReplicas;
import io.moldau.chaos.sim.controller.ControlledNode;
import io.moldau.chaos.sim.controller.SimSession;
import io.moldau.chaos.sim.disk.NodeDisk;
import io.moldau.chaos.sim.judge.ReplicaView;
import io.moldau.chaos.sim.metadata.CommandQueue;
import io.moldau.chaos.sim.world.Luck;
import io.moldau.chaos.sim.world.Rules;
import io.moldau.chaos.sim.world.Timeline;
import io.moldau.env.DiskTrouble;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.CommittedOffsets;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.RegisterNode;
import io.moldau.metadata.NodeAddress;
import io.moldau.metadata.Outcome;
import io.moldau.peer.PeerAddress;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// A simulated node: a process and its disk. The process may crash and restart, and the disk
/// persists across restarts.
public final class SimNode implements BrokerHost, ControlledNode {
    private static final int FIRST_PORT = 9094;
    private static final long TICK_MS = 40;

    private final int id;
    private final Surroundings around;
    private final Rules rules;
    private final Timeline timeline;
    private final Luck luck;
    private final List<ReplicaView> replicas = new ArrayList<>();
    private final double lateness;
    private final NodeDisk disk;

    private long life;
    private boolean alive;
    private long pausedUntilMs;
    private long slowDiskUntilMs;
    private boolean isolated;
    private double clockRate = 1;
    private long clockOffsetMs;

    private Uuid incarnation = Uuid.ZERO_UUID;
    private Uuid directoryId;
    private AssignedReplicas assignedReplicas = AssignedReplicas.inMemory();
    private boolean clean = true;
    private boolean shuttingDown;
    private @Nullable Runnable whenStoppable;
    private boolean machineGone;
    private @Nullable SimSession session;
    private CommandQueue commands;
    private NodePart part = NodePart.NONE;
    private @Nullable SimBroker broker;
    private long nodeEpoch = -1;
    private int applied;
    private @Nullable NodeOffsets offsets;

    SimNode(int id, Surroundings around) {
        this.id = id;
        this.around = around;
        rules = around.world().rules();
        timeline = around.world().timeline();
        var mix = around.world().mix();
        luck = new Luck(mix.seed(), 100 + id);
        lateness = luck.chance(0.3) ? 0.5 : 0.05;
        directoryId = new Uuid(id, 1);
        disk = new NodeDisk(id, mix, rules);
        for (int partition = 0; partition < mix.logs(); partition++) {
            replicas.add(viewOf(partition));
        }
    }

    private ReplicaView viewOf(int partition) {
        return new ReplicaView(
                id,
                partition,
                around.layout().topicOf(partition),
                around.world(),
                around.metadata()::newest,
                around.oracle());
    }

    /// Returns the address at which other nodes reach the node.
    static NodeAddress addressOf(int id) {
        return new NodeAddress("127.0.0.1", FIRST_PORT + id);
    }

    static int idAt(PeerAddress address) {
        return address.port() - FIRST_PORT;
    }

    /// Sets and starts the component that runs on this node in addition to the broker.
    public void attach(NodePart another) {
        part = another;
        part.onStart();
    }

    /// Submits a command that is committed at most once and in submission order. The reply is null
    /// if the outcome is unknown.
    public void submitInTurn(MetadataCommand command, Consumer<Outcome> reply) {
        commands.submit(command, reply);
    }

    @Override
    public void catchUp(Consumer<Outcome> reply) {
        commands.submit(null, reply);
    }

    @Override
    public int id() {
        return id;
    }

    @Override
    public long life() {
        return life;
    }

    @Override
    public boolean isAlive() {
        return alive;
    }

    @Override
    public boolean lives(long aLife) {
        return alive && life == aLife;
    }

    @Override
    public double lateness() {
        return lateness;
    }

    @Override
    public boolean isIsolated() {
        return isolated;
    }

    public void isolated(boolean isIsolated) {
        isolated = isIsolated;
    }

    @Override
    public long nodeEpoch() {
        return nodeEpoch;
    }

    @Override
    public Uuid incarnation() {
        return incarnation;
    }

    @Override
    public NodeDisk disk() {
        return disk;
    }

    @Override
    public AssignedReplicas assignedReplicas() {
        return assignedReplicas;
    }

    /// Returns the broker, or null if the process is down or is still catching up with the
    /// metadata.
    public @Nullable SimBroker broker() {
        return broker;
    }

    @Override
    public @Nullable ServerServiceDefinition streams() {
        return broker == null ? null : broker.streams();
    }

    /// Returns the endpoint for consumers, or null if the broker is not running.
    public @Nullable SimEndpoint endpoint() {
        return broker == null ? null : broker.endpoint();
    }

    /// Returns the node's rack. Each node is in a different rack.
    public static String rackOf(int id) {
        return "rack-" + id;
    }

    @Override
    public void drive() {
        if (broker != null) {
            broker.drive();
        }
    }

    @Override
    public ReplicaView replica(int partition) {
        return replicas.get(partition);
    }

    @Override
    public long nowMs() {
        return 1_000_000 + clockOffsetMs + (long) (timeline.nowMs() * clockRate);
    }

    public void clock(double rate, long offsetMs) {
        long before = nowMs();
        clockRate = rate;
        clockOffsetMs = 0;
        // A monotonic clock never goes backwards.
        clockOffsetMs = Math.max(0, before - nowMs()) + offsetMs;
    }

    @Override
    public long trueMs(long ms) {
        return (long) Math.ceil(ms / clockRate);
    }

    public void pause(long ms) {
        pausedUntilMs = Math.max(pausedUntilMs, timeline.nowMs() + ms);
    }

    public void resume() {
        pausedUntilMs = 0;
        slowDiskUntilMs = 0;
    }

    /// Makes syncs slow for the given duration.
    public void slowDisk(long ms) {
        slowDiskUntilMs = Math.max(slowDiskUntilMs, timeline.nowMs() + ms);
    }

    @Override
    public boolean hasSlowDisk() {
        return slowDiskUntilMs > timeline.nowMs();
    }

    @Override
    public long pausedForMs() {
        return Math.max(0, pausedUntilMs - timeline.nowMs());
    }

    @Override
    public void deliver(long inLife, Runnable action) {
        if (!lives(inLife)) {
            return;
        }
        long waitMs = pausedForMs();
        if (waitMs > 0) {
            timeline.in(waitMs, () -> deliver(inLife, action));
        } else {
            action.run();
        }
    }

    public void start() {
        alive = true;
        shuttingDown = false;
        whenStoppable = null;
        machineGone = false;
        life++;
        nodeEpoch = -1;
        pausedUntilMs = 0;
        incarnation = new Uuid(id, 1000 + life);
        timeline.note(2, id, life, 0, () -> "node %s starts".formatted(id));
        commands = new CommandQueue(this, around.metadata(), around.world());
        part.onStart();
        catchUpFirst(life);
    }

    /// Starts the broker only after the node has applied all metadata that existed when the process
    /// started.
    private void catchUpFirst(long inLife) {
        catchUp(seen -> {
            if (seen == null) {
                catchUpFirst(inLife);
            } else {
                begin(inLife);
            }
        });
    }

    private void begin(long inLife) {
        try {
            broker = new SimBroker(this, around, luck, image());
        } catch (UncheckedIOException refused) {
            startAgain();
            return;
        }
        if (rules.actsBeforeRegistration()) {
            nodeEpoch = image().node(id).nodeEpoch();
            broker.replicate();
        }
        register(inLife);
        tick(inLife);
        session = new SimSession(this, timeline, around.network(), around.controller(), luck);
        session.start();
    }

    /// Exits after a disk error during startup, and restarts shortly afterwards.
    private void startAgain() {
        stop();
        disk.kill();
        timeline.in(
                100,
                () -> {
                    if (!alive) {
                        start();
                    }
                });
    }

    @Override
    public void registerAgain(long inLife) {
        register(inLife);
    }

    private void register(long inLife) {
        var known = around.metadata().image(applied).node(id);
        var command =
                new RegisterNode(
                        id,
                        incarnation,
                        directoryId,
                        List.of(),
                        addressOf(id),
                        rackOf(id),
                        ClusterImage.FEATURE_LEVEL,
                        known == null ? -1 : known.nodeEpoch(),
                        clean || !rules.tellsOfUncleanStops());
        around.metadata().submit(this, command, outcome -> onRegistered(inLife, outcome));
    }

    private void onRegistered(long inLife, Outcome outcome) {
        if (outcome instanceof Outcome.NodeRegistered(var epoch)) {
            nodeEpoch = epoch;
            clean = true; // Any unclean shutdown is now reported.
            broker.replicate();
            part.onRegistered();
        } else {
            timeline.in(50, () -> deliver(inLife, () -> register(inLife)));
        }
    }

    private void tick(long inLife) {
        deliver(inLife, () -> broker.onTick());
        if (lives(inLife)) {
            timeline.in(TICK_MS + luck.below(10), () -> tick(inLife));
        }
    }

    /// Ends the process. Messages that are in flight to it are lost.
    private void stop() {
        alive = false;
        timeline.note(3, id, life, 0, () -> "node %s stops".formatted(id));
        broker = null;
        replicas.forEach(ReplicaView::onStop);
        part.onStop();
        around.calls().breakThoseOf(this);
    }

    public void kill() {
        stop();
        clean |= rules.forgetsUncleanStopsTooEarly();
        // The page cache survives and the node can detect that there was no reboot, so it stays
        // clean.
        endSession();
        disk.kill();
    }

    public void stopInOrder() {
        part.onClose();
        var closing = broker;
        stop();
        clean |= rules.forgetsUncleanStopsTooEarly();
        endSession();
        try {
            if (closing != null) {
                closing.close();
            }
            disk.kill();
        } catch (UncheckedIOException refused) {
            clean &= DiskTrouble.of(refused) != DiskTrouble.FAILED; // Otherwise like a kill.
            disk.kill();
        }
    }

    private void endSession() {
        if (session != null) {
            session.onProcessGone();
            session = null;
        }
    }

    public void losePower() {
        machineGone = true;
        stop();
        clean = false;
        disk.losePower();
    }

    public void damage() {
        stop();
        clean = false;
        disk.damage(luck);
    }

    public void loseDisk() {
        stop();
        clean = false;
        directoryId = new Uuid(id, 1 + life);
        assignedReplicas = AssignedReplicas.inMemory();
        disk.replace();
    }

    /// Begins a controlled shutdown.
    ///
    /// @param stop runs once all partitions that this node leads have new leaders
    public void beginShutdown(Runnable stop) {
        shuttingDown = true;
        whenStoppable = stop;
    }

    @Override
    public void mayStop() {
        if (whenStoppable != null) {
            whenStoppable.run();
        }
    }

    @Override
    public boolean hasNoMachine() {
        return machineGone;
    }

    @Override
    public boolean isShuttingDown() {
        return shuttingDown;
    }

    @Override
    public void apply(int index) {
        if (index > applied) {
            boolean concernsReplicas = around.metadata().concernsReplicas(applied, index);
            var before = image();
            applied = index;
            if (concernsReplicas) {
                if (broker != null) {
                    broker.published(before, image());
                }
                around.controller().onApplied(this);
            }
            part.onApplied(index);
        }
    }

    @Override
    public CommittedOffsets offsets() {
        if (offsets == null) {
            offsets = new NodeOffsets(around.metadata(), around.firstCommands());
        }
        return offsets.at(applied);
    }

    @Override
    public boolean isMember() {
        return around.metadata().newest().node(id).directoryId().equals(directoryId);
    }

    @Override
    public ClusterImage image() {
        return around.metadata().image(applied);
    }
}
