package io.moldau.broker.trash;

import io.grpc.Channel;
import io.grpc.stub.StreamObserver;
import io.moldau.broker.storage.LogManager;
import io.moldau.env.HostPort;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.TrashedTopic;
import io.moldau.peer.PeerCaller;
import io.moldau.peer.PeerServer;
import io.moldau.peer.UnaryCalls;
import io.moldau.proto.trash.FindExpiredRequest;
import io.moldau.proto.trash.FindExpiredResponse;
import io.moldau.proto.trash.TrashedLogAgesGrpc;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.NullMarked;

/// Compares what retention would delete from a topic in the trash with the positions of its groups.
/// Every replica must answer, because each has segments of its own and may become the leader.
/// Thread-safe.
@NullMarked
public final class TrashPeers implements TrashExpiryLookup {
    private static final long TIMEOUT_MS = 3_000;

    private final int nodeId;
    private final MetadataStore metadata;
    private final LogManager logManager;
    private final Executor diskExecutor;
    private final PeerCaller<TrashedLogAgesGrpc.TrashedLogAgesStub> peers =
            new PeerCaller<>(TrashedLogAgesGrpc::newStub);

    public TrashPeers(
            int nodeId, MetadataStore metadata, LogManager logManager, Executor diskExecutor) {
        this.nodeId = nodeId;
        this.metadata = metadata;
        this.logManager = logManager;
        this.diskExecutor = diskExecutor;
    }

    /// Enables calls to other nodes, and serves theirs.
    public void connect(PeerServer server, Function<HostPort, Channel> channels) {
        peers.connect(channels);
        server.serve(TrashedLogAgesGrpc.SERVICE_NAME, () -> new Service().bindService());
    }

    @Override
    public CompletableFuture<Boolean> mayDeleteUnread(TrashedTopic topic, long keptSinceMs) {
        if (metadata.image().tieredLogs().sizeBytes(topic.id()) > 0) {
            return CompletableFuture.completedFuture(true); // The replicas lack the oldest records.
        }
        var answers = new ConcurrentHashMap<Integer, Map<Integer, Long>>();
        var lookups =
                topic.topic().partitions().stream()
                        .flatMap(partition -> partition.replicas().stream())
                        .distinct()
                        .map(replica ->
                                find(replica, topic.id(), keptSinceMs)
                                        .thenAccept(ends -> answers.put(replica, ends)))
                        .toArray(CompletableFuture[]::new);
        return CompletableFuture.allOf(lookups)
                .orTimeout(TIMEOUT_MS, TimeUnit.MILLISECONDS)
                .handleAsync(
                        (_, failure) -> failure != null || hasUnread(topic, answers),
                        Thread::startVirtualThread);
    }

    /// @param expiredEnds by node and partition
    private boolean hasUnread(TrashedTopic topic, Map<Integer, Map<Integer, Long>> expiredEnds) {
        var groups = positionsOfGroups(topic);
        var partitions = topic.topic().partitions();
        for (int i = 0; i < partitions.size(); i++) {
            int index = i;
            long readEnd =
                    groups.stream().mapToLong(each -> each.getOrDefault(index, 0L)).min().orElse(0);
            for (int replica : partitions.get(index).replicas()) {
                var expiredEnd = expiredEnds.getOrDefault(replica, Map.of()).get(index);
                if (expiredEnd == null || expiredEnd > Math.max(0, readEnd)) {
                    return true;
                }
            }
        }
        return false;
    }

    private List<Map<Integer, Long>> positionsOfGroups(TrashedTopic topic) {
        var groups = new ArrayList<>(metadata.offsets().inTrash(topic.id()).values());
        for (var group : topic.shareGroups()) {
            var starts = new HashMap<Integer, Long>();
            group.partitions(topic.id())
                    .forEach((partition, state) -> starts.put(partition, state.startOffset()));
            groups.add(starts);
        }
        return groups;
    }

    private CompletableFuture<Map<Integer, Long>> find(
            int replica, Uuid topicId, long keptSinceMs) {
        if (replica == nodeId) {
            return findLocally(topicId, keptSinceMs);
        }
        var image = metadata.image();
        var request =
                FindExpiredRequest.newBuilder()
                        .setClusterId(image.clusterId())
                        .setTopicId(topicId.toString())
                        .setKeptSinceMs(keptSinceMs)
                        .build();
        return peers.<FindExpiredResponse>call(
                        image.node(replica),
                        TIMEOUT_MS,
                        (stub, observer) -> stub.findExpired(request, observer))
                .thenApply(FindExpiredResponse::getExpiredEndsMap);
    }

    private CompletableFuture<Map<Integer, Long>> findLocally(Uuid topicId, long keptSinceMs) {
        return CompletableFuture.supplyAsync(
                () -> {
                    var ends = new HashMap<Integer, Long>();
                    for (var directory : logManager.directories()) {
                        var logs = directory.logs();
                        if (logs != null && directory.isOnline() && directory.isResponsive()) {
                            logs.trash()
                                    .expiredEnds(topicId, keptSinceMs)
                                    .forEach((index, end) -> ends.merge(index, end, Math::max));
                        }
                    }
                    return ends;
                },
                diskExecutor);
    }

    private final class Service extends TrashedLogAgesGrpc.TrashedLogAgesImplBase {
        @Override
        public void findExpired(
                FindExpiredRequest request, StreamObserver<FindExpiredResponse> observer) {
            UnaryCalls.serve(
                    request.getClusterId(),
                    metadata.image().clusterId(),
                    observer,
                    () ->
                            findLocally(
                                            Uuid.fromString(request.getTopicId()),
                                            request.getKeptSinceMs())
                                    .thenApply(ends ->
                                            FindExpiredResponse.newBuilder()
                                                    .putAllExpiredEnds(ends)
                                                    .build()));
        }
    }
}
