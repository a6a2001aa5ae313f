package io.moldau.broker.tiering;

import io.moldau.broker.metrics.RemoteStats;
import io.moldau.broker.objectstore.ObjectStore;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.ReplicaManager;
import io.moldau.broker.replica.ReplicationThrottle;
import io.moldau.broker.shard.PeriodicScan;
import io.moldau.broker.shard.Shard;
import io.moldau.broker.tiering.format.ChunkBuffers;
import io.moldau.broker.tiering.format.SegmentReader;
import io.moldau.broker.tiering.format.SegmentWriter;
import io.moldau.broker.tiering.read.ChunkCache;
import io.moldau.broker.tiering.read.ChunkFiles;
import io.moldau.broker.tiering.read.ChunkReader;
import io.moldau.broker.tiering.read.StoreCalls;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataStore;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/// Tiered storage on one node. Thread-safe.
public final class TieredStorage implements AutoCloseable {
    private final ReplicaManager replicas;
    private final TieringContext context;
    private final ChunkFiles files;
    private final ChunkCache cache;
    private final StoreCalls reads;
    private final RemoteLogService service;
    private final DroppedPrefixDeleter deleter;
    private final List<ShardLeaders> leaders = new ArrayList<>();
    private volatile boolean isClosed;

    /// Makes the remote records readable. Nothing is uploaded or deleted until [#start()]. The
    /// metadata must have the cluster ID.
    public TieredStorage(
            ReplicaManager replicas,
            MetadataStore metadata,
            ObjectStore store,
            StoreAccess access,
            TieringOptions options,
            TieringWorkers workers) {
        var clock = workers.clock();
        var buffers = new ChunkBuffers(options.chunkBytes());
        var reader =
                new SegmentReader(
                        store,
                        metadata.image().clusterId(),
                        options.indexCacheBytes(),
                        id -> topicName(metadata, id));
        var commands = new LogCommands(metadata, reader);
        this.replicas = replicas;
        this.context =
                new TieringContext(
                        options,
                        workers,
                        new SegmentWriter(reader, buffers, options.objectBytes()),
                        commands,
                        access,
                        new UploadSlots(
                                options.concurrentUploads(),
                                replicas.logManager().directories().size(),
                                this::directoryOf,
                                new ReplicationThrottle(
                                        options.uploadRate(), clock.monotonicNanos()),
                                clock),
                        new TieringStats());
        this.files = new ChunkFiles(reader, buffers, workers.cacheDisk(), options.cacheDirectory());
        this.reads =
                new StoreCalls(
                        workers.reads(),
                        clock,
                        new ReplicationThrottle(options.downloadRate(), clock.monotonicNanos()));
        this.cache = new ChunkCache(files, reads, clock, options.cacheBytes());
        this.service =
                new RemoteLogService(
                        context,
                        new ChunkReader(reader, cache, reads, clock),
                        reads,
                        new SegmentRepair(context, replicas));
        this.deleter = new DroppedPrefixDeleter(replicas.nodeId(), context);
        replicas.shards().all().forEach(shard -> leaders.add(new ShardLeaders(shard)));
        replicas.setRemoteLogs(service);
    }

    private static String topicName(MetadataStore metadata, String topicId) {
        var topic = metadata.image().topic(Uuid.fromString(topicId));
        return topic == null ? topicId : topic.name();
    }

    private int directoryOf(TopicPartition partition) {
        var logs = replicas.logManager();
        var directory = logs.directoryOf(partition);
        return directory == null ? 0 : logs.directories().indexOf(directory);
    }

    public void start() {
        var _ =
                Activity.call(
                        context.workers().maintenance(),
                        () -> {
                            files.clear();
                            return true;
                        });
        for (var each : leaders) {
            each.shard.repeat(
                    () -> isClosed ? -1 : context.options().taskIntervalMs(), () -> tick(each));
        }
    }

    /// Every shard runs the node's work too, because any one of them may be waiting for its disk.
    private void tick(ShardLeaders each) {
        if (isClosed) {
            return;
        }
        var image = replicas.image();
        context.stats().topics().keySet().removeIf(topic -> image.topic(topic) == null);
        context.access().tick();
        context.slots().grant();
        service.tick();
        deleter.tick();
        each.step(image);
    }

    private List<Partition> tieredPartitions(ClusterImage image) {
        var partitions = new ArrayList<Partition>();
        for (var id : image.tieredLogs().topics().keySet()) {
            replicas.forEachPartition(image.topic(id), partitions::add);
        }
        return partitions;
    }

    /// The tiered partitions of one shard that this node leads.
    private final class ShardLeaders {
        private static final int LEADERS_PER_TURN = 128;

        private final Shard shard;
        private final PeriodicScan scan;
        private volatile Map<Partition, TieredLeader> byPartition = Map.of();

        ShardLeaders(Shard shard) {
            this.shard = shard;
            this.scan = new PeriodicScan(shard, LEADERS_PER_TURN);
        }

        void step(ClusterImage image) {
            if (scan.isRunning()) {
                return;
            }
            var current = new LinkedHashMap<Partition, TieredLeader>();
            for (var partition : tieredPartitions(image)) {
                if (partition.shard().equals(shard) && Leadership.of(partition) != null) {
                    var leader = byPartition.get(partition);
                    current.put(
                            partition,
                            leader != null ? leader : new TieredLeader(partition, context));
                }
            }
            byPartition = current;
            scan.start(current.values().iterator(), TieredLeader::step, () -> {});
        }
    }

    /// Returns the background work that keeps failing, that of the whole node first.
    public List<TieringFailure> failures() {
        var ofPartitions =
                leaders.stream()
                        .flatMap(each -> each.byPartition.values().stream())
                        .flatMap(TieredLeader::failures);
        return Stream.of(
                        context.access().failures(),
                        Stream.ofNullable(deleter.failure()),
                        ofPartitions,
                        service.failures().stream())
                .flatMap(each -> each)
                .toList();
    }

    /// Returns the state of the partitions that this node leads, as of the last task interval.
    public List<RemoteStats.Led> partitions() {
        return leaders.stream()
                .flatMap(each -> each.byPartition.values().stream())
                .flatMap(TieredLeader::measured)
                .toList();
    }

    public TieringStats stats() {
        return context.stats();
    }

    public StoreCalls reads() {
        return reads;
    }

    public ChunkCache cache() {
        return cache;
    }

    /// Starts no more work. The owner of the store and the executors ends the work in progress.
    @Override
    public void close() {
        isClosed = true;
        files.close();
    }
}
