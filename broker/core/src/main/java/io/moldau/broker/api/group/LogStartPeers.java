package io.moldau.broker.api.group;

import io.grpc.Channel;
import io.grpc.stub.StreamObserver;
import io.moldau.broker.api.Futures;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.PartitionLookup;
import io.moldau.broker.partition.ReplicaManager;
import io.moldau.env.HostPort;
import io.moldau.metadata.PartitionImage;
import io.moldau.peer.PeerCaller;
import io.moldau.peer.PeerServer;
import io.moldau.peer.UnaryCalls;
import io.moldau.proto.logstarts.FindRequest;
import io.moldau.proto.logstarts.FindResponse;
import io.moldau.proto.logstarts.LogStartsGrpc;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.NullMarked;

/// Finds log start offsets on the leaders of their partitions, which may be this node. Thread-safe.
@NullMarked
public final class LogStartPeers implements LogStartLookup {
    private static final long TIMEOUT_MS = 3_000;
    private static final long UNKNOWN = -1;

    private final ReplicaManager replicaManager;
    private final PeerCaller<LogStartsGrpc.LogStartsStub> peers =
            new PeerCaller<>(LogStartsGrpc::newStub);

    public LogStartPeers(ReplicaManager replicaManager) {
        this.replicaManager = replicaManager;
    }

    /// Enables calls to other nodes, and serves theirs.
    public void connect(PeerServer server, Function<HostPort, Channel> channels) {
        peers.connect(channels);
        server.serve(LogStartsGrpc.SERVICE_NAME, () -> new Service().bindService());
    }

    @Override
    public CompletableFuture<Map<TopicPartition, Long>> of(Set<TopicPartition> partitions) {
        var image = replicaManager.image();
        var byLeader = new HashMap<Integer, List<TopicPartition>>();
        for (var name : partitions) {
            var partition = image.partition(name.topic(), name.partition());
            int leader = partition == null ? PartitionImage.NO_LEADER : partition.leader();
            byLeader.computeIfAbsent(leader, _ -> new ArrayList<>()).add(name);
        }
        var starts = new ConcurrentHashMap<TopicPartition, Long>();
        var lookups = new ArrayList<CompletableFuture<?>>();
        byLeader.forEach((leader, names) -> {
            names.sort(Comparator.comparing(TopicPartition::topic));
            var found =
                    leader == replicaManager.nodeId() ? findLocally(names) : call(leader, names);
            lookups.add(
                    found.thenAccept(offsets -> {
                        for (int i = 0; i < offsets.size(); i++) {
                            if (offsets.get(i) != UNKNOWN) {
                                starts.put(names.get(i), offsets.get(i));
                            }
                        }
                    }));
        });
        return CompletableFuture.allOf(lookups.toArray(CompletableFuture[]::new))
                .orTimeout(TIMEOUT_MS, TimeUnit.MILLISECONDS)
                .handle((_, _) -> starts);
    }

    /// @param names sorted by topic
    private CompletableFuture<List<Long>> call(int nodeId, List<TopicPartition> names) {
        var image = replicaManager.image();
        var request = FindRequest.newBuilder().setClusterId(image.clusterId());
        FindRequest.Topic.Builder topic = null;
        for (var name : names) {
            if (topic == null || !topic.getName().equals(name.topic())) {
                topic = request.addTopicsBuilder().setName(name.topic());
            }
            topic.addPartitions(name.partition());
        }
        return peers.<FindResponse>call(
                        image.node(nodeId),
                        TIMEOUT_MS,
                        (stub, observer) -> stub.find(request.build(), observer))
                .thenApply(FindResponse::getOffsetsList);
    }

    private CompletableFuture<List<Long>> findLocally(List<TopicPartition> names) {
        return Futures.inOrder(names.stream().map(this::findLocally).toList());
    }

    private CompletableFuture<Long> findLocally(TopicPartition name) {
        return replicaManager.findLeader(name, -1) instanceof PartitionLookup.Found(var partition)
                ? CompletableFuture.supplyAsync(() -> startOf(partition), partition::executeInTurn)
                : CompletableFuture.completedFuture(UNKNOWN);
    }

    private static long startOf(Partition partition) {
        var tier = partition.tier();
        return partition.<Long>queryAsLeader(
                log -> tier.isStartPending(log) ? UNKNOWN : tier.startOffset(log), _ -> UNKNOWN);
    }

    private final class Service extends LogStartsGrpc.LogStartsImplBase {
        @Override
        public void find(FindRequest request, StreamObserver<FindResponse> observer) {
            var names = new ArrayList<TopicPartition>();
            for (var topic : request.getTopicsList()) {
                topic.getPartitionsList()
                        .forEach(index -> names.add(new TopicPartition(topic.getName(), index)));
            }
            UnaryCalls.serve(
                    request.getClusterId(),
                    replicaManager.image().clusterId(),
                    observer,
                    () ->
                            findLocally(names)
                                    .thenApply(offsets ->
                                            FindResponse.newBuilder()
                                                    .addAllOffsets(offsets)
                                                    .build()));
        }
    }
}
