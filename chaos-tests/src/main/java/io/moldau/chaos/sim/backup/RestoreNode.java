package io.moldau.chaos.sim.backup;

import io.moldau.broker.backup.BackupService;
import io.moldau.broker.backup.restore.InheritingStore;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.ConfigService;
import io.moldau.broker.config.SettingSources;
import io.moldau.broker.disk.DataDir;
import io.moldau.broker.disk.DiskSpaceThresholds;
import io.moldau.broker.partition.ReplicaManager;
import io.moldau.broker.shard.Shards;
import io.moldau.broker.storage.AssignedReplicas;
import io.moldau.broker.storage.LogManager;
import io.moldau.broker.tiering.TieredStorage;
import io.moldau.broker.tiering.TieringWorkers;
import io.moldau.broker.tiering.owner.NamedStore;
import io.moldau.broker.tiering.owner.OwnerContext;
import io.moldau.broker.tiering.owner.StoreOwner;
import io.moldau.chaos.sim.cluster.BackupHost;
import io.moldau.chaos.sim.cluster.ShardDriver;
import io.moldau.chaos.sim.cluster.SimBackupService;
import io.moldau.chaos.sim.cluster.SimMetadataStore;
import io.moldau.chaos.sim.disk.NodeDisk;
import io.moldau.chaos.sim.metadata.SimCommandSubmitter;
import io.moldau.chaos.sim.metadata.SimMetadataQuorum;
import io.moldau.chaos.sim.tier.SimObjectStore;
import io.moldau.chaos.sim.world.SimContext;
import io.moldau.chaos.sim.world.SimRandom;
import io.moldau.chaos.sim.world.StepFaults;
import io.moldau.chaos.sim.world.TieringScenario;
import io.moldau.env.HostPort;
import io.moldau.log.PartitionLog;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.CommittedOffsets;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.SubmittedCommand;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// A node of a [RestoreCluster]. It has logs, tiered storage and backups, but does not replicate,
/// so each replica has only what its own node has downloaded.
final class RestoreNode implements BackupHost {
    private static final BrokerConfig DEFAULTS = BrokerConfig.load(SettingSources.of(Map.of()));

    /// What the nodes of one cluster share.
    ///
    /// @param own the cluster's store, or null
    record Shared(
            SimContext context,
            SimMetadataQuorum metadata,
            StepFaults faults,
            SimObjectStore source,
            @Nullable SimObjectStore own,
            SimRandom random) {}

    private record Broker(
            ConfigService settings,
            ReplicaManager replicas,
            ShardDriver driver,
            BackupService backups) {}

    private final int id;
    private final Shared shared;
    private final SimContext context;
    private final NodeDisk disk;
    private final AssignedReplicas assigned = AssignedReplicas.inMemory();
    private long incarnation;
    private boolean isAlive;
    private boolean isClean = true;
    private int applied;
    private SimCommandSubmitter commands;
    private @Nullable Broker broker;

    RestoreNode(int id, Shared shared) {
        this.id = id;
        this.shared = shared;
        context = shared.context();
        disk = new NodeDisk(100 + id, context.scenario(), context.hooks());
        shared.metadata().addFollower(this);
    }

    /// Registers and unfences the node as the controller would.
    void start() {
        var metadata = shared.metadata();
        var known = metadata.latestImage().node(id);
        incarnation++;
        metadata.commit(
                new MetadataCommand.RegisterNode(
                        id,
                        new Uuid(id, incarnation),
                        new Uuid(id, 0),
                        List.of(),
                        new HostPort("127.0.0.2", id),
                        null,
                        FeatureLevel.NEWEST,
                        known == null ? -1 : known.nodeEpoch(),
                        isClean));
        metadata.commit(
                new MetadataCommand.UnfenceNode(id, metadata.latestImage().node(id).nodeEpoch()));
        applied = metadata.latestIndex();
        isAlive = true;
        commands = new SimCommandSubmitter(this, metadata, context);
        broker = open();
        drive();
    }

    private Broker open() {
        var clock = ShardDriver.clockOf(this);
        var dataDir = DataDir.of(disk.open(clock), disk.visibleDisk(), DiskSpaceThresholds.NONE, 0);
        var settings = new ConfigService(DEFAULTS.withNodeId(id));
        settings.start(image());
        var shards = Shards.driven(context.scenario().shardsOf(id), "restored-" + id, clock);
        long opened = incarnation;
        Executor executor =
                task ->
                        context.scheduler()
                                .schedule(
                                        shared.random().below(5),
                                        () ->
                                                deliver(
                                                        opened,
                                                        () -> {
                                                            task.run();
                                                            drive();
                                                        }));
        var replicas =
                new ReplicaManager(
                        id,
                        shards,
                        new LogManager(List.of(dataDir), assigned, _ -> executor::execute),
                        clock,
                        topic -> disk.logConfig(settings.logConfig(topic)),
                        (name, image) -> context.hooks().minIsr(name, image, settings));
        replicas.start(image());
        var owner = shared.own() == null ? null : startTiering(replicas, executor);
        var backups =
                new SimBackupService(
                                this, context, shared.faults(), shared.source(), shared.random())
                        .open(
                                replicas,
                                shared.own(),
                                owner,
                                overrides -> disk.logConfig(settings.current().topic(overrides)));
        backups.start();
        return new Broker(
                settings,
                replicas,
                new ShardDriver(this, context.scheduler(), shards, () -> {}),
                backups);
    }

    private StoreOwner startTiering(ReplicaManager replicas, Executor executor) {
        var metadata =
                new SimMetadataStore(
                        this::image,
                        this::offsets,
                        this::catchUp,
                        this::submitInOrder,
                        this::drive);
        var options = TieringScenario.options(context.scenario());
        var workers =
                new TieringWorkers(
                        executor,
                        executor,
                        executor,
                        ShardDriver.clockOf(this),
                        disk.visibleDisk(),
                        shared.random()::next);
        var owner =
                new StoreOwner(
                        new OwnerContext(
                                id,
                                metadata,
                                new NamedStore("sim", "sim", shared.own()),
                                null,
                                options,
                                workers));
        var store = new InheritingStore(owner.store(), this::image, _ -> shared.source());
        new TieredStorage(replicas, metadata, store, owner, options, workers).start();
        return owner;
    }

    /// Returns null while the node is down.
    @Nullable BackupService backups() {
        return broker == null ? null : broker.backups();
    }

    PartitionLog log(TopicPartition name) {
        return broker.replicas().partition(name).log();
    }

    void stop() {
        isAlive = false;
        broker = null;
    }

    /// Half of the crashes are losses of power.
    @Override
    public void crash() {
        stop();
        isClean = shared.random().chance(0.5);
        if (isClean) {
            disk.kill();
        } else {
            disk.losePower();
        }
        long downMs = shared.random().between(2, 200);
        long epoch = shared.metadata().latestImage().node(id).nodeEpoch();
        context.scheduler()
                .schedule(
                        shared.random().between(0, downMs - 1),
                        () -> shared.metadata().commit(new MetadataCommand.FenceNode(id, epoch)));
        context.scheduler().schedule(downMs, this::start);
    }

    @Override
    public void apply(int index) {
        if (index > applied) {
            var before = image();
            applied = index;
            broker.settings().onImageChanged(before, image());
            broker.replicas().onPublished(before, image());
            drive();
        }
    }

    @Override
    public ClusterImage image() {
        return shared.metadata().image(applied);
    }

    @Override
    public CommittedOffsets offsets() {
        throw new UnsupportedOperationException("a restore reads no offsets of its cluster");
    }

    @Override
    public void catchUp(Consumer<Outcome> reply) {
        commands.submit(null, reply);
    }

    @Override
    public void submitInOrder(SubmittedCommand command, Consumer<Outcome> reply) {
        commands.submit(command, reply);
    }

    @Override
    public void drive() {
        if (broker != null) {
            broker.driver().drive();
        }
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
        return isAlive;
    }

    @Override
    public boolean isRunning(long expectedIncarnation) {
        return isAlive && incarnation == expectedIncarnation;
    }

    @Override
    public long staleForMs() {
        return 0;
    }

    @Override
    public void onSubmitted() {
        // This node never pauses.
    }

    @Override
    public void deliver(long expectedIncarnation, Runnable action) {
        if (isRunning(expectedIncarnation)) {
            action.run();
        }
    }

    @Override
    public void deliverOffShard(long expectedIncarnation, Runnable action) {
        deliver(expectedIncarnation, action);
    }

    @Override
    public long nowMs() {
        return 2_000_000 + context.scheduler().nowMs();
    }

    @Override
    public long toSimulationMs(long ms) {
        return ms;
    }

    @Override
    public double lagProbability() {
        return 0.05;
    }

    @Override
    public boolean hasHungMetadataDisk() {
        return false;
    }

    @Override
    public boolean isIsolated() {
        return false;
    }

    @Override
    public boolean isMachineDown() {
        return false;
    }

    @Override
    public long pausedForMs() {
        return 0;
    }

    @Override
    public long shardsBlockedForMs() {
        return 0;
    }
}
