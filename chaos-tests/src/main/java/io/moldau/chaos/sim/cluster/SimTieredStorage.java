package io.moldau.chaos.sim.cluster;

import io.moldau.broker.backup.restore.InheritingStore;
import io.moldau.broker.partition.ReplicaManager;
import io.moldau.broker.tiering.TieredStorage;
import io.moldau.broker.tiering.TieringWorkers;
import io.moldau.broker.tiering.owner.NamedStore;
import io.moldau.broker.tiering.owner.OwnerContext;
import io.moldau.broker.tiering.owner.StoreOwner;
import io.moldau.chaos.sim.world.Mark;
import io.moldau.chaos.sim.world.SimRandom;
import io.moldau.chaos.sim.world.TieringScenario;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.ChangeTiering;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.SubmittedCommand;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;

/// Runs the production tiered storage in one incarnation of a broker. Events replace its threads.
final class SimTieredStorage {
    private final BrokerHost node;
    private final NodeEnvironment environment;
    private final long incarnation;
    private final Runnable drive;

    private SimTieredStorage(BrokerHost node, NodeEnvironment environment, Runnable drive) {
        this.node = node;
        this.environment = environment;
        this.incarnation = node.incarnation();
        this.drive = drive;
    }

    /// The part of a broker that uses the store.
    record Opened(TieredStorage tiering, StoreOwner owner) {}

    /// @param drive runs the due tasks of the broker's shards
    static Opened open(
            BrokerHost node, NodeEnvironment environment, ReplicaManager replicas, Runnable drive) {
        return new SimTieredStorage(node, environment, drive).open(replicas);
    }

    private Opened open(ReplicaManager replicas) {
        var hooks = environment.context().hooks();
        long seed = environment.context().scenario().seed();
        var nonces = new SimRandom(seed, 5_600_000 + node.id() * 10_000L + incarnation);
        var metadata =
                new SimMetadataStore(
                        () -> hooks.tieringImage(node.image()),
                        node::offsets,
                        node::catchUp,
                        this::submit,
                        drive);
        var options =
                hooks.tieringOptions(TieringScenario.options(environment.context().scenario()));
        var workers =
                new TieringWorkers(
                        this::runWithDisk,
                        this::runWithDisk,
                        this::afterStoreDelay,
                        ShardDriver.clockOf(node),
                        node.disk().visibleDisk(),
                        nonces::next);
        var owner =
                new StoreOwner(
                        new OwnerContext(
                                node.id(),
                                metadata,
                                new NamedStore("sim", "sim", environment.store()),
                                null,
                                options,
                                workers));
        var store =
                hooks.objectStore(
                        new InheritingStore(owner.store(), node::image, _ -> environment.store()),
                        node::image);
        return new Opened(
                new TieredStorage(replicas, metadata, store, owner, options, workers), owner);
    }

    /// The delay is that of the store's response to the request that precedes the command.
    private void submit(SubmittedCommand submitted, Consumer<Outcome> reply) {
        var command = submitted.command();
        var metadata = environment.metadata();
        var hooks = environment.context().hooks();
        afterStoreDelay(() ->
                metadata.submit(
                        node,
                        new SubmittedCommand(
                                submitted.role(),
                                hooks.tieringCommand(command, metadata.latestImage())),
                        outcome -> {
                            environment
                                    .context()
                                    .mark(
                                            Mark.PINNED_UPLOAD_TIMES_OUT,
                                            outcome == null && isPinnedUploadOfDroppedLog(command));
                            reply.accept(outcome);
                        }));
    }

    private boolean isPinnedUploadOfDroppedLog(MetadataCommand command) {
        if (!(command instanceof ChangeTiering(var change)) || !change.getLog().hasCommit()) {
            return false;
        }
        var upload = change.getLog();
        var image = node.image();
        var current =
                image.tieredLogs().log(Uuid.fromString(upload.getTopicId()), upload.getPartition());
        return image.backups().pins(upload.getGeneration())
                && (current == null || current.getGeneration() != upload.getGeneration());
    }

    private void runWithDisk(Runnable task) {
        schedule(() -> node.deliver(incarnation, () -> run(task)));
    }

    private void afterStoreDelay(Runnable task) {
        schedule(() -> node.deliverOffShard(incarnation, () -> run(task)));
    }

    private void schedule(Runnable event) {
        environment.context().scheduler().schedule(environment.store().delayMs(), event);
    }

    private void run(Runnable task) {
        task.run();
        drive.run();
    }
}
