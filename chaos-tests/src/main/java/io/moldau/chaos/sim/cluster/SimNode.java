package io.moldau.chaos.sim.cluster;

import io.moldau.broker.replication.stream.ReplicationSender;
import io.moldau.broker.storage.AssignedReplicas;
import io.moldau.chaos.sim.controller.ControlledNode;
import io.moldau.chaos.sim.controller.SimControllerSession;
import io.moldau.chaos.sim.disk.DiskHang;
import io.moldau.chaos.sim.disk.NodeDisk;
import io.moldau.chaos.sim.invariant.ReplicaView;
import io.moldau.chaos.sim.metadata.SimCommandSubmitter;
import io.moldau.chaos.sim.world.EventScheduler;
import io.moldau.chaos.sim.world.MutationHooks;
import io.moldau.chaos.sim.world.SimRandom;
import io.moldau.env.DiskErrorType;
import io.moldau.env.HostPort;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand.RegisterNode;
import io.moldau.metadata.OffsetTable;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.SubmittedCommand;
import io.moldau.metadata.balancer.NodeLoad;
import io.moldau.metadata.election.SyncedTopics;
import io.moldau.quorum.controller.ProgressReport;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// A simulated node: a process and its disk. The process may crash and restart, and the disk
/// persists across restarts.
public final class SimNode implements BrokerHost, ControlledNode {
    private static final int FIRST_PORT = 9094;
    private static final long TICK_MS = 40;

    private final int id;
    private final NodeEnvironment environment;
    private final MutationHooks hooks;
    private final EventScheduler scheduler;
    private final SimRandom random;
    private final List<ReplicaView> replicas = new ArrayList<>();
    private final double lagProbability;
    private final NodeDisk disk;
    private final NodePause pause;
    private final DiskHang dataDiskHang;
    private final DiskHang metadataDiskHang;

    private long incarnation;
    private boolean alive;
    private long slowDiskUntilMs;
    private long delayedUntilMs;
    private boolean steadyDisk;
    private boolean isolated;
    private double clockRate = 1;
    private long clockOffsetMs;

    private Uuid incarnationId = Uuid.ZERO_UUID;
    private Uuid directoryId;
    private AssignedReplicas assignedReplicas = AssignedReplicas.inMemory();
    private boolean clean = true;
    private boolean shuttingDown;
    private @Nullable Runnable onShutdownReady;
    private boolean machineDown;
    private @Nullable SimControllerSession session;
    private SimCommandSubmitter commands;
    private WaitingRequests requests;
    private NodeComponent component = NodeComponent.NONE;
    private @Nullable SimBroker broker;
    private long nodeEpoch = -1;
    private int applied;
    private ClusterImage formerImage = ClusterImage.empty();
    private final SimNodeLoad reportedDisk = new SimNodeLoad();
    private @Nullable NodeCommittedOffsets offsets;

    SimNode(int id, NodeEnvironment environment) {
        this.id = id;
        this.environment = environment;
        hooks = environment.context().hooks();
        scheduler = environment.context().scheduler();
        var scenario = environment.context().scenario();
        random = new SimRandom(scenario.seed(), 100 + id);
        lagProbability = random.chance(0.3) ? 0.5 : 0.05;
        directoryId = new Uuid(id, 1);
        pause = new NodePause(scheduler);
        dataDiskHang = new DiskHang(scheduler);
        metadataDiskHang = new DiskHang(scheduler);
        disk = new NodeDisk(id, scenario, hooks);
        for (int partition = 0; partition < scenario.logCount(); partition++) {
            replicas.add(viewOf(partition));
        }
    }

    private ReplicaView viewOf(int partition) {
        return new ReplicaView(
                id,
                partition,
                environment.layout().topicOf(partition),
                environment.context(),
                environment.metadata()::latestImage,
                environment.replicationChecker());
    }

    /// Returns the address at which other nodes reach the node.
    static HostPort addressOf(int id) {
        return new HostPort("127.0.0.1", FIRST_PORT + id);
    }

    static int idAt(HostPort address) {
        return address.port() - FIRST_PORT;
    }

    /// Sets and starts the component that runs on this node in addition to the broker.
    public void attach(NodeComponent newComponent) {
        component = newComponent;
        component.onStart();
    }

    @Override
    public void submitInOrder(SubmittedCommand command, Consumer<Outcome> reply) {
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
    public long incarnation() {
        return incarnation;
    }

    @Override
    public boolean isAlive() {
        return alive;
    }

    @Override
    public boolean isRunning(long expectedIncarnation) {
        return alive && incarnation == expectedIncarnation;
    }

    @Override
    public double lagProbability() {
        return lagProbability;
    }

    @Override
    public boolean isIsolated() {
        return isolated;
    }

    public void setIsolated(boolean isIsolated) {
        isolated = isIsolated;
    }

    @Override
    public long nodeEpoch() {
        return nodeEpoch;
    }

    @Override
    public Uuid incarnationId() {
        return incarnationId;
    }

    @Override
    public boolean mayLackRecords() {
        return !clean;
    }

    @Override
    public ClusterImage formerImage() {
        return formerImage;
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
    public @Nullable ReplicationSender replicationSender() {
        return broker == null ? null : broker.replicationSender();
    }

    /// Returns the endpoint for consumers, or null if the broker is not running.
    public @Nullable SimConsumerEndpoint endpoint() {
        return broker == null ? null : broker.endpoint();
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
        return 1_000_000 + clockOffsetMs + (long) (scheduler.nowMs() * clockRate);
    }

    public void setClock(double rate, long offsetMs) {
        long before = nowMs();
        clockRate = rate;
        clockOffsetMs = 0;
        // A monotonic clock never goes backwards.
        clockOffsetMs = Math.max(0, before - nowMs()) + offsetMs;
    }

    @Override
    public long toSimulationMs(long ms) {
        return (long) Math.ceil(ms / clockRate);
    }

    /// A fault that is ended early still counts in full, because the events that it has postponed
    /// keep their times.
    @Override
    public long delayedUntilMs() {
        return delayedUntilMs;
    }

    private void delayFor(long ms) {
        delayedUntilMs = Math.max(delayedUntilMs, scheduler.nowMs() + ms);
    }

    public void pause(long ms) {
        delayFor(ms);
        pause.extend(ms, 0);
    }

    /// Pauses the process at the next event of the given kind.
    ///
    /// @param staleMs for how long it applies no metadata after it has resumed
    public void pauseAt(NodePause.Trigger trigger, long ms, long staleMs) {
        pause.beginAt(
                trigger,
                () -> {
                    scheduler.recordEvent(
                            17, id, ms, 0, () -> "node %s pauses for %s ms".formatted(id, ms));
                    delayFor(ms);
                    pause.extend(ms, staleMs);
                });
    }

    @Override
    public void onSubmitted() {
        pause.on(NodePause.Trigger.COMMAND);
    }

    @Override
    public long staleForMs() {
        return pause.staleForMs();
    }

    public void resume() {
        pause.end();
        slowDiskUntilMs = 0;
        dataDiskHang.end();
        metadataDiskHang.end();
    }

    /// Blocks the shards and the disk's executors for the given duration, or until a restart.
    public void hangDisk(long ms) {
        delayFor(ms);
        dataDiskHang.extend(ms);
    }

    @Override
    public long diskHungForMs() {
        return dataDiskHang.remainingMs();
    }

    /// Stops the node from applying metadata for the given duration, or until a restart.
    public void hangMetadataDisk(long ms) {
        metadataDiskHang.extend(ms);
    }

    @Override
    public boolean hasHungMetadataDisk() {
        return metadataDiskHang.remainingMs() > 0;
    }

    /// A metadata disk shows its hang only while entries wait for it.
    @Override
    public ProgressReport progress() {
        long waitingMs = environment.metadata().waitingMs(applied);
        long metadataStalledMs = Math.min(metadataDiskHang.elapsedMs(), waitingMs);
        var directory =
                new ProgressReport.Directory(
                        "/logs",
                        (long) (dataDiskHang.elapsedMs() * clockRate),
                        broker != null && broker.rejectsProducers(),
                        null);
        return new ProgressReport(
                nowMs(), (long) (metadataStalledMs * clockRate), List.of(directory), List.of());
    }

    /// Ends the occasional long syncs that every disk otherwise has.
    public void makeDiskSteady() {
        steadyDisk = true;
    }

    @Override
    public boolean hasSteadyDisk() {
        return steadyDisk;
    }

    /// Makes syncs slow for the given duration.
    public void slowDisk(long ms) {
        delayFor(ms + SimBroker.SLOW_DISK_MS_MAX);
        slowDiskUntilMs = Math.max(slowDiskUntilMs, scheduler.nowMs() + ms);
    }

    @Override
    public boolean hasSlowDisk() {
        return slowDiskUntilMs > scheduler.nowMs();
    }

    @Override
    public long pausedForMs() {
        return pause.remainingMs();
    }

    @Override
    public long shardsBlockedForMs() {
        return Math.max(pausedForMs(), diskHungForMs());
    }

    @Override
    public void deliver(long expectedIncarnation, Runnable action) {
        deliver(expectedIncarnation, true, action);
    }

    @Override
    public void deliverOffShard(long expectedIncarnation, Runnable action) {
        deliver(expectedIncarnation, false, action);
    }

    private void deliver(long expectedIncarnation, boolean needsShards, Runnable action) {
        if (!isRunning(expectedIncarnation)) {
            return;
        }
        long waitMs = needsShards ? shardsBlockedForMs() : pausedForMs();
        if (waitMs > 0) {
            scheduler.schedule(waitMs, () -> deliver(expectedIncarnation, needsShards, action));
        } else {
            action.run();
        }
    }

    /// Runs a client's request as soon as the shards run, after those that have arrived earlier.
    public void deliverRequest(long expectedIncarnation, Runnable request) {
        if (isRunning(expectedIncarnation)) {
            pause.on(NodePause.Trigger.REQUEST);
            requests.add(request);
        }
    }

    /// Like [#deliverRequest], if this incarnation has a broker by then.
    public void deliverToBroker(Consumer<SimBroker> action) {
        deliverRequest(
                incarnation,
                () -> {
                    if (broker != null && broker.isServing()) {
                        action.accept(broker);
                    }
                });
    }

    public void startIfDown() {
        if (!alive) {
            start();
        }
    }

    public void start() {
        alive = true;
        formerImage = !isQuorumMember() ? ClusterImage.empty() : image();
        shuttingDown = false;
        onShutdownReady = null;
        machineDown = false;
        incarnation++;
        nodeEpoch = -1;
        pause.end();
        delayedUntilMs = slowDiskUntilMs + SimBroker.SLOW_DISK_MS_MAX;
        dataDiskHang.end();
        metadataDiskHang.end();
        incarnationId = new Uuid(id, 1000 + incarnation);
        scheduler.recordEvent(2, id, incarnation, 0, () -> "node %s starts".formatted(id));
        commands = new SimCommandSubmitter(this, environment.metadata(), environment.context());
        requests = new WaitingRequests(this);
        component.onStart();
        catchUpFirst(incarnation);
    }

    /// Starts the broker only after the node has applied all metadata that existed when the process
    /// started.
    private void catchUpFirst(long expectedIncarnation) {
        catchUp(outcome -> {
            if (outcome == null) {
                catchUpFirst(expectedIncarnation);
            } else {
                deliver(expectedIncarnation, () -> startBroker(expectedIncarnation));
            }
        });
    }

    private void startBroker(long expectedIncarnation) {
        try {
            broker = new SimBroker(this, environment, random, image());
        } catch (UncheckedIOException e) {
            restartAfterDiskError();
            return;
        }
        if (hooks.actsBeforeRegistration()) {
            nodeEpoch = image().node(id).nodeEpoch();
            broker.startReplication();
        }
        register(expectedIncarnation);
        tick(expectedIncarnation);
        session =
                new SimControllerSession(
                        this, scheduler, environment.network(), environment.controller(), random);
        session.start();
    }

    /// Exits after a disk error during startup, and restarts shortly afterwards.
    private void restartAfterDiskError() {
        stop();
        disk.kill();
        scheduler.schedule(100, this::startIfDown);
    }

    @Override
    public void register(long expectedIncarnation) {
        var nodeImage = environment.metadata().image(applied).node(id);
        var command =
                new RegisterNode(
                        id,
                        incarnationId,
                        directoryId,
                        List.of(),
                        addressOf(id),
                        environment.context().scenario().rackOf(id),
                        hooks.featureLevel(),
                        nodeImage == null ? -1 : nodeImage.nodeEpoch(),
                        clean || !hooks.reportsUncleanShutdown(),
                        Set.of(),
                        clean ? SyncedTopics.NONE : broker.syncedAtStart());
        environment
                .metadata()
                .submit(
                        this,
                        new SubmittedCommand(command),
                        outcome -> onRegistered(expectedIncarnation, outcome));
    }

    private void onRegistered(long expectedIncarnation, Outcome outcome) {
        if (outcome instanceof Outcome.NodeRegistered(var epoch)) {
            nodeEpoch = epoch;
            clean = true; // Any unclean shutdown is now reported.
            broker.startReplication();
            component.onRegistered();
        } else {
            scheduler.schedule(
                    50, () -> deliver(expectedIncarnation, () -> register(expectedIncarnation)));
        }
    }

    private void tick(long expectedIncarnation) {
        deliver(expectedIncarnation, () -> broker.onTick());
        if (isRunning(expectedIncarnation)) {
            scheduler.schedule(TICK_MS + random.below(10), () -> tick(expectedIncarnation));
        }
    }

    /// Ends the process. Messages that are in flight to it are lost.
    private void stop() {
        alive = false;
        scheduler.recordEvent(3, id, incarnation, 0, () -> "node %s stops".formatted(id));
        broker = null;
        replicas.forEach(ReplicaView::onStop);
        component.onStop();
        environment.streams().breakStreamsOf(this);
    }

    public void kill() {
        stop();
        clean |= hooks.clearsUncleanShutdownTooEarly();
        // The page cache survives and the node can detect that there was no reboot, so it stays
        // clean.
        endSession();
        disk.kill();
    }

    /// Closes the logs and exits. If the disk hangs, the process exits without closing them.
    public void shutDownCleanly() {
        if (diskHungForMs() > 0) {
            kill();
            return;
        }
        component.onClose();
        var closing = broker;
        stop();
        clean |= hooks.clearsUncleanShutdownTooEarly();
        endSession();
        try {
            if (closing != null) {
                closing.close();
            }
        } catch (UncheckedIOException e) {
            clean &= DiskErrorType.of(e) != DiskErrorType.FAILED; // Otherwise like a kill.
        }
        disk.kill();
    }

    private void endSession() {
        if (session != null) {
            session.onProcessExit();
            session = null;
        }
    }

    public void losePower() {
        machineDown = true;
        stop();
        clean = false;
        disk.losePower();
    }

    public void truncateLogs() {
        stop();
        clean = false;
        disk.truncateLogs(random);
    }

    public void loseDisk() {
        stop();
        clean = false;
        directoryId = new Uuid(id, 1 + incarnation);
        assignedReplicas = AssignedReplicas.inMemory();
        disk.replace();
    }

    /// Begins a controlled shutdown.
    ///
    /// @param stop runs once all partitions that this node leads have new leaders
    public void beginShutdown(Runnable stop) {
        shuttingDown = true;
        onShutdownReady = stop;
    }

    @Override
    public void onControlledShutdownComplete() {
        if (onShutdownReady != null) {
            onShutdownReady.run();
        }
    }

    @Override
    public boolean isMachineDown() {
        return machineDown;
    }

    @Override
    public boolean isShuttingDown() {
        return shuttingDown;
    }

    @Override
    public void crash() {
        kill();
        scheduler.schedule(random.chance(0.3) ? 1 : random.between(10, 400), this::startIfDown);
    }

    /// Stops at each entry that begins a backup, as the production state machine does.
    @Override
    public void apply(int index) {
        var metadata = environment.metadata();
        for (int next = applied + 1; next <= index; next++) {
            if (metadata.image(next).backups().attemptNumber()
                    > metadata.image(next - 1).backups().attemptNumber()) {
                skipTo(next);
                if (broker != null) {
                    broker.onCut(image(), () -> offsets().capture());
                }
            }
        }
        skipTo(index);
    }

    /// Applies the metadata up to `index` in one step, as with a snapshot.
    public void skipTo(int index) {
        if (index > applied) {
            boolean affectsReplicas = environment.metadata().affectsReplicas(applied, index);
            var before = image();
            applied = index;
            if (affectsReplicas) {
                if (broker != null) {
                    broker.onPublished(before, image());
                }
                environment.controller().onApplied(this);
            }
            component.onApplied(index);
        }
    }

    @Override
    public OffsetTable offsets() {
        if (offsets == null) {
            offsets =
                    new NodeCommittedOffsets(
                            environment.metadata(), environment.bootstrapCommands());
        }
        return offsets.at(applied);
    }

    public SimNodeLoad reportedDisk() {
        return reportedDisk;
    }

    @Override
    public @Nullable NodeLoad load() {
        return broker == null ? null : reportedDisk.of(broker.replicaManager());
    }

    @Override
    public boolean isQuorumMember() {
        return environment.metadata().latestImage().node(id).directoryId().equals(directoryId);
    }

    @Override
    public ClusterImage image() {
        return environment.metadata().image(applied);
    }
}
