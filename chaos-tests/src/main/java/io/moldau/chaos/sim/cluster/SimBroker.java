package io.moldau.chaos.sim.cluster;

import io.grpc.Channel;
import io.grpc.ServerServiceDefinition;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.ConfigService;
import io.moldau.broker.config.Sources;
import io.moldau.broker.disk.DataDir;
import io.moldau.broker.disk.Watermarks;
import io.moldau.broker.partition.AppendJob;
import io.moldau.broker.partition.ClusterAccess;
import io.moldau.broker.partition.DeletedUpTo;
import io.moldau.broker.partition.Lookup;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.Partitions;
import io.moldau.broker.partition.Replication;
import io.moldau.broker.replication.ReplicaCores;
import io.moldau.broker.shard.Shards;
import io.moldau.broker.storage.LogStore;
import io.moldau.broker.txn.TransactionLimits;
import io.moldau.chaos.sim.network.SimWire;
import io.moldau.chaos.sim.world.Fault;
import io.moldau.chaos.sim.world.Luck;
import io.moldau.chaos.sim.world.World;
import io.moldau.env.Clock;
import io.moldau.log.LogDirectory;
import io.moldau.log.PartitionLog;
import io.moldau.log.ScrubTicket;
import io.moldau.log.segment.DamagedLogException;
import io.moldau.log.segment.LogDamage;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.CommittedOffsets;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.Outcome;
import io.moldau.peer.PeerAddress;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// One incarnation of a broker: the production partition, replication and log code, wired as in
/// production. Time, threads, the disk, the network and the metadata quorum are simulated.
public final class SimBroker implements ClusterAccess {
    private static final int SCRUB_BYTES = 64 * 1024;
    private static final BrokerConfig DEFAULTS = BrokerConfig.load(Sources.of(Map.of()));

    private final BrokerHost node;
    private final Surroundings around;
    private final World world;
    private final Luck luck;
    private final long life;
    private final LogDirectory directory;
    private final DataDir dataDir;
    private final ConfigService settings;
    private final Partitions partitions;
    private final SimEndpoint endpoint;
    private final SimTransactions transactions;
    private final ShardDriver driver;
    private final List<TopicPartition> names;
    private final @Nullable Partition[] kept;
    private @Nullable Replication replication;
    private @Nullable ServerServiceDefinition streams;

    /// @param image the metadata image that the node starts with
    /// @throws UncheckedIOException if a disk error prevents the start
    SimBroker(BrokerHost node, Surroundings around, Luck luck, ClusterImage image) {
        this.node = node;
        this.around = around;
        this.world = around.world();
        this.luck = luck;
        this.life = node.life();
        this.names = around.layout().names();
        this.kept = new Partition[names.size()];
        Clock clock = ShardDriver.clockOf(node);
        directory = node.disk().open(clock);
        dataDir = DataDir.of(directory, node.disk().seen(), Watermarks.NONE, 0);
        settings = new ConfigService(DEFAULTS.withNodeId(node.id()));
        settings.start(image);
        var shards = Shards.driven(1, "node-" + node.id(), clock);
        driver = new ShardDriver(node, world.timeline(), shards, this::look);
        partitions =
                new Partitions(
                        node.id(),
                        shards,
                        new LogStore(
                                List.of(dataDir), node.assignedReplicas(), _ -> this::runOnDisk),
                        clock,
                        topic -> node.disk().logConfig(settings.logConfig(topic)),
                        (topic, in) -> world.rules().minIsr(topic, in, settings));
        settings.onTopicConfigChanged(partitions::reconfigure);
        settings.onBrokerConfigChanged(_ -> partitions.reconfigureAll());
        partitions.start(image);
        endpoint = new SimEndpoint(partitions, clock, this::after, new Metadata(), world.rules());
        transactions =
                new SimTransactions(
                        partitions,
                        world.rules().transactionStore(new Metadata()),
                        TransactionLimits.read(DEFAULTS::getLong),
                        shards.all().getFirst(),
                        clock,
                        () -> node.image().appliedIndex(),
                        this::drive);
        findPartitions();
        drive();
    }

    /// This incarnation's access to the metadata quorum.
    private final class Metadata implements MetadataStore {
        @Override
        public ClusterImage image() {
            return partitions.image();
        }

        @Override
        public CommittedOffsets offsets() {
            return node.offsets();
        }

        @Override
        public CompletableFuture<?> barrier() {
            return newest();
        }

        @Override
        public CompletableFuture<Outcome> submit(MetadataCommand command) {
            return SimBroker.this.submit(command);
        }
    }

    public SimTransactions transactions() {
        return transactions;
    }

    /// Schedules a task after a delay on the node's local clock, and returns an action that cancels
    /// it.
    private Runnable after(long delayMs, Runnable task) {
        var waiting = new AtomicReference<@Nullable Runnable>(task);
        Runnable due =
                () -> {
                    var left = waiting.getAndSet(null);
                    if (left != null) {
                        left.run();
                        drive();
                    }
                };
        world.timeline().in(node.trueMs(delayMs), () -> node.deliver(life, due));
        return () -> waiting.set(null);
    }

    /// Returns a future that completes when the node has applied every command that was
    /// acknowledged before this call.
    private CompletableFuture<?> newest() {
        var reached = new CompletableFuture<Outcome>();
        node.catchUp(seen -> {
            if (seen == null) {
                reached.completeExceptionally(new IllegalStateException("metadata request timed out; the outcome is unknown"));
            } else {
                reached.complete(seen);
            }
            drive();
        });
        return reached;
    }

    SimEndpoint endpoint() {
        return endpoint;
    }

    private void findPartitions() {
        for (int number = 0; number < kept.length; number++) {
            kept[number] =
                    partitions.keeping(names.get(number), -1) instanceof Lookup.Found found
                            ? found.partition()
                            : null;
        }
    }

    /// Runs a disk operation after a random delay, which is occasionally long. The operation
    /// proceeds even while the process is paused.
    private void runOnDisk(Runnable task) {
        boolean isBadMoment = luck.chance(node.hasSlowDisk() ? 0.9 : 0.1);
        long ms = isBadMoment ? luck.between(20, node.hasSlowDisk() ? 1500 : 500) : luck.below(8);
        world.timeline()
                .in(
                        ms,
                        () -> {
                            if (node.lives(life)) {
                                task.run();
                                node.deliver(life, this::drive);
                            }
                        });
    }

    /// Runs the tasks that are due.
    public void drive() {
        driver.drive();
    }

    private void look() {
        for (int number = 0; number < names.size(); number++) {
            node.replica(number).look(partition(number));
        }
    }

    private @Nullable Partition partition(int number) {
        return kept[number];
    }

    /// Starts replication. Called once the node has registered, and has thereby reported any
    /// unclean shutdown.
    void replicate() {
        if (replication == null) {
            replication =
                    Replication.start(partitions, new Metadata(), this, world.mix().settings());
            drive();
        }
    }

    void published(ClusterImage before, ClusterImage after) {
        settings.published(before, after);
        partitions.onPublished(before, after);
        transactions.published(before, after);
        findPartitions();
        drive();
    }

    // ---- ClusterAccess ----

    @Override
    public void serve(ServerServiceDefinition service) {
        streams = service;
    }

    /// Returns the replication service, or null if the node does not serve other nodes yet.
    @Nullable ServerServiceDefinition streams() {
        return streams;
    }

    @Override
    public Channel channelTo(PeerAddress peer) {
        return new SimWire(around.calls(), node, around.peers().apply(peer));
    }

    private CompletableFuture<Outcome> submit(MetadataCommand command) {
        var decided = new CompletableFuture<Outcome>();
        around.metadata()
                .submit(
                        node,
                        command,
                        outcome -> {
                            if (outcome == null) {
                                decided.completeExceptionally(
                                        new IllegalStateException("metadata request timed out; the outcome is unknown"));
                            } else {
                                decided.complete(outcome);
                            }
                            drive();
                        });
        return decided;
    }

    @Override
    public long nodeEpoch() {
        return node.nodeEpoch();
    }

    @Override
    public ReplicaCores cores() {
        return world.rules();
    }

    // ---- client requests ----

    /// Appends a batch as the `Produce` handler does.
    public void append(
            int number,
            ByteBuffer batch,
            boolean all,
            int timeoutMs,
            Consumer<AppendJob.Item> reply) {
        var item = new AppendJob.Item(partitions.leading(names.get(number), -1), batch);
        var _ =
                new AppendJob(List.of(item), all, timeoutMs)
                        .start()
                        .thenAccept(items -> reply.accept(items.getFirst()));
        drive();
    }

    /// Deletes records up to a random offset, as a `DeleteRecords` request does.
    public void deleteRecords(int number) {
        var partition = partition(number);
        if (partition != null && partition.replica().leads()) {
            long start = partition.log().logStartOffset();
            long end = partition.highWatermark();
            if (end > start) {
                long offset = luck.between(start, end);
                around.oracle().onDeletion(node.replica(number), offset);
                var topic = partition.topicId();
                partition.deletions().delete(offset, 1_000, done -> onDeleted(number, topic, done));
                if (world.rules().answersDeletionsAtOnce()) {
                    onDeleted(number, topic, new DeletedUpTo(offset, Errors.NONE));
                }
                drive();
            }
        }
    }

    private void onDeleted(int number, Uuid topic, DeletedUpTo done) {
        if (done.error() == Errors.NONE) {
            around.oracle().onDeletionAnswered(node.replica(number), topic, done.logStartOffset());
        }
    }

    // ---- disk ----

    void onTick() {
        if (dataDir.look(node.nowMs())) {
            partitions.onDisk(dataDir);
        }
        try {
            upkeep();
        } catch (UncheckedIOException refused) {
            world.timeline()
                    .note(
                            14,
                            node.id(),
                            0,
                            0,
                            () -> "node %s failed to write a checkpoint".formatted(node.id()));
        }
        if (world.mix().has(Fault.BIT_ROT) && world.mix().scrubs() && luck.chance(0.05)) {
            scrub(luck.below(names.size()));
        }
        drive();
    }

    private void upkeep() {
        if (luck.chance(0.02)) {
            directory.checkpoint();
        } else if (luck.chance(0.05)) {
            directory.checkpointHighWatermarks();
            directory.sweep();
        } else if (luck.chance(0.05) && world.mix().maintainsLogsOften()) {
            maintain();
        }
    }

    /// Runs log maintenance, and notifies the checker of the records that retention deletes.
    private void maintain() {
        for (int number = 0; number < kept.length; number++) {
            var partition = partition(number);
            if (partition != null) {
                long before = logStartOf(partition);
                partition.maintain();
                long after = logStartOf(partition);
                if (after > before && world.mix().has(Fault.RETENTION)) {
                    around.oracle().onDeletion(node.replica(number), after);
                }
            }
        }
    }

    private static long logStartOf(Partition partition) {
        var log = partition.openLog();
        return log == null ? 0 : log.logStartOffset();
    }

    /// Returns true if the log is open and fully flushed. Otherwise starts a flush if the log is
    /// open, and returns false.
    public boolean flush(int number) {
        var partition = partition(number);
        var log = partition == null ? null : partition.openLog();
        if (log == null || log.unflushedRecords() == 0) {
            return log != null;
        }
        partition.replica().keeper().startFlush();
        return false;
    }

    /// Scrubs the durable part of the log, and returns true if it found corruption.
    public boolean scrub(int number) {
        var partition = partition(number);
        if (partition == null || partition.openLog() == null) {
            return false;
        }
        var found = partition.<@Nullable LogDamage>ask(SimBroker::damageIn, null);
        if (found != null) {
            partition.onDamage(found);
            drive();
        }
        return found != null;
    }

    private static @Nullable LogDamage damageIn(PartitionLog log) {
        try {
            return firstDamageIn(log);
        } catch (DamagedLogException noWay) { // Hit while locating the scrub range.
            return noWay.damage();
        }
    }

    private static @Nullable LogDamage firstDamageIn(PartitionLog log) {
        LogDamage first = null;
        for (var ticket = beginScrub(log, 0); ticket != null; ) {
            try (var last = ticket) {
                boolean more;
                do {
                    more = last.read(SCRUB_BYTES);
                } while (more);
                var found = log.completeScrub(last);
                if (found != null && (first == null || found.fromOffset() < first.fromOffset())) {
                    first = found;
                }
                ticket = beginScrub(log, last.endOffset());
            }
        }
        return first;
    }

    private static @Nullable ScrubTicket beginScrub(PartitionLog log, long from) {
        long at = Math.max(from, log.logStartOffset());
        var closed = log.beginScrub(at);
        return closed != null ? closed : log.beginTailScrub(at);
    }

    /// Flips a bit in the durable part of the log.
    public void rot(int number) {
        var partition = partition(number);
        var log = partition == null ? null : partition.openLog();
        if (log != null) {
            node.disk().rot(directory, log);
        }
    }

    /// Shuts the broker down cleanly.
    ///
    /// @throws UncheckedIOException if a disk operation fails
    void close() {
        if (replication != null) {
            replication.close();
        }
        directory.closeOn(Runnable::run);
    }
}
