package io.moldau.chaos.sim.cluster;

import static io.moldau.chaos.sim.world.InvariantViolation.require;

import io.moldau.broker.backup.BackupService;
import io.moldau.broker.backup.work.BackupContext;
import io.moldau.broker.objectstore.ObjectContent;
import io.moldau.broker.objectstore.ObjectPage;
import io.moldau.broker.objectstore.ObjectStore;
import io.moldau.broker.objectstore.StoreException;
import io.moldau.broker.partition.ReplicaManager;
import io.moldau.broker.tiering.owner.StoreOwner;
import io.moldau.broker.tiering.read.StoreCalls;
import io.moldau.chaos.sim.tier.SimObjectStore;
import io.moldau.chaos.sim.world.BackupScenario;
import io.moldau.chaos.sim.world.BackupStep;
import io.moldau.chaos.sim.world.SimContext;
import io.moldau.chaos.sim.world.SimRandom;
import io.moldau.chaos.sim.world.StepFaults;
import io.moldau.log.LogConfig;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.SubmittedCommand;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Runs the production backups in one incarnation of a broker. Events replace the threads, and
/// [StepFaults] may hit each request to the store and each command.
public final class SimBackupService {
    private final BackupHost node;
    private final SimContext context;
    private final StepFaults faults;
    private final SimObjectStore source;
    private final long incarnation;
    private final SimRandom random;

    /// Set by a kill within a task. The rest of the task has no effect on the store.
    private boolean isKilled;

    /// @param source has the backups that are restored
    public SimBackupService(
            BackupHost node,
            SimContext context,
            StepFaults faults,
            SimObjectStore source,
            SimRandom random) {
        this.node = node;
        this.context = context;
        this.faults = faults;
        this.source = source;
        this.random = random;
        this.incarnation = node.incarnation();
    }

    /// @param own the cluster's own store, or null
    /// @param owner has the same store; null if `own` is
    /// @param logConfigs returns the settings of a topic with these overrides
    public BackupService open(
            ReplicaManager replicas,
            @Nullable SimObjectStore own,
            @Nullable StoreOwner owner,
            Function<Map<String, String>, LogConfig> logConfigs) {
        var hooks = context.hooks();
        return new BackupService(
                new BackupContext(
                        replicas,
                        new SimMetadataStore(
                                () -> hooks.backupImage(node.image()),
                                node::offsets,
                                node::catchUp,
                                this::submit,
                                node::drive),
                        own == null ? null : hooks.backupStore(new Store(own, owner.store())),
                        owner,
                        _ -> new Store(source, null),
                        BackupScenario::keys,
                        logConfigs,
                        _ -> CompletableFuture.completedFuture(List.of(Long.MAX_VALUE)),
                        BackupScenario.options(context),
                        task -> schedule(() -> node.deliver(incarnation, () -> run(task))),
                        this::runOffShard,
                        ShardDriver.clockOf(node),
                        random::next));
    }

    /// A backup is a long chain of tasks, so each is seldom slow.
    private void schedule(Runnable event) {
        context.scheduler().schedule(Math.min(source.delayMs(), source.delayMs()), event);
    }

    private void runOffShard(Runnable task) {
        schedule(() -> node.deliverOffShard(incarnation, () -> run(task)));
    }

    private void run(Runnable task) {
        task.run();
        if (isKilled) {
            node.crash();
        } else {
            node.drive();
        }
    }

    private void submit(SubmittedCommand submitted, Consumer<Outcome> reply) {
        var command = submitted.command();
        runOffShard(() -> {
            var fault = faultAt(BackupStep.of(command));
            if (fault == StepFaults.Fault.KILL_BEFORE) {
                isKilled = true;
                return;
            }
            node.submitInOrder(
                    new SubmittedCommand(submitted.role(), context.hooks().backupCommand(command)),
                    reply);
            if (fault == StepFaults.Fault.KILL_AFTER) {
                context.scheduler()
                        .schedule(
                                random.below(5),
                                () -> node.deliverOffShard(incarnation, node::crash));
            }
        });
    }

    private StepFaults.Fault faultAt(Optional<BackupStep> step) {
        var fault = step.map(faults::at).orElse(StepFaults.Fault.NONE);
        if (fault != StepFaults.Fault.NONE) {
            context.scheduler()
                    .recordEvent(
                            60,
                            node.id(),
                            0,
                            0,
                            () ->
                                    "%s of %s on node %s"
                                            .formatted(fault, step.orElseThrow(), node.id()));
            if (fault != StepFaults.Fault.STORE_FAILURE) {
                context.backupCounts().onKill(step.orElseThrow());
            }
        }
        return fault;
    }

    private final class Store implements ObjectStore {
        private final SimObjectStore server;
        private final ObjectStore store;
        private final boolean isOwn;

        /// @param owned the cluster's way to the server; null for the source of a restore
        Store(SimObjectStore server, @Nullable ObjectStore owned) {
            this.server = server;
            this.store = owned == null ? server : owned;
            this.isOwn = owned != null;
        }

        private <T> T request(Optional<BackupStep> step, StoreCalls.Call<T> call)
                throws IOException {
            var fault = isKilled ? StepFaults.Fault.KILL_BEFORE : faultAt(step);
            isKilled =
                    fault == StepFaults.Fault.KILL_BEFORE || fault == StepFaults.Fault.KILL_AFTER;
            if (fault == StepFaults.Fault.STORE_FAILURE) {
                server.failNextRequest();
            }
            try {
                var result = fault == StepFaults.Fault.KILL_BEFORE ? null : call.call();
                if (!isKilled) {
                    return result;
                }
            } catch (StoreException e) {
                if (e.kind() == StoreException.Kind.UNAVAILABLE) {
                    step.ifPresent(context.backupCounts()::onStoreFailure);
                }
                throw e;
            }
            throw new StoreException(StoreException.Kind.UNAVAILABLE, "the process was killed");
        }

        @Override
        public void put(String key, ObjectContent content) throws IOException {
            require(isOwn, "a restored cluster writes %s", key);
            request(
                    BackupStep.of("PUT", key),
                    () -> {
                        store.put(key, content);
                        return true;
                    });
        }

        @Override
        public void read(String key, long position, ByteBuffer target) throws IOException {
            request(
                    BackupStep.of("READ", key),
                    () -> {
                        store.read(key, position, target);
                        return true;
                    });
        }

        @Override
        public void delete(String key) throws IOException {
            require(isOwn, "a restored cluster deletes %s", key);
            request(
                    BackupStep.of("DELETE", key),
                    () -> {
                        store.delete(key);
                        return true;
                    });
        }

        @Override
        public ObjectPage list(String prefix, String afterKey, int limit) throws IOException {
            return request(Optional.of(BackupStep.LIST), () -> store.list(prefix, afterKey, limit));
        }

        /// The store outlives the nodes.
        @Override
        public void close() {}
    }
}
