package io.moldau.broker.link.failback;

import io.grpc.ServerServiceDefinition;
import io.grpc.stub.StreamObserver;
import io.moldau.broker.partition.ReplicaManager;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.NodeImage;
import io.moldau.metadata.PartitionImage;
import io.moldau.peer.PeerChannels;
import io.moldau.peer.UnaryCalls;
import io.moldau.proto.link.LogProbe;
import io.moldau.proto.link.LogProbesGrpc;
import io.moldau.proto.link.ProbeRequest;
import io.moldau.proto.link.ProbeResponse;
import io.moldau.proto.link.ProbeResult;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Sends each probe to the leader of its partition, or to a node that has its saved records. That
/// may be this node.
@NullMarked
final class ProbeRouter {
    /// Both are shorter than the timeout of the other cluster's request.
    private static final long PROBE_TIMEOUT_MS = 8_000;

    private static final long CALL_TIMEOUT_MS = 10_000;

    private final ReplicaManager replicaManager;
    private final @Nullable PeerChannels channels;

    /// @param channels null while the node cannot call others
    ProbeRouter(ReplicaManager replicaManager, @Nullable PeerChannels channels) {
        this.replicaManager = replicaManager;
        this.channels = channels;
    }

    ProbeResponse probe(ProbeRequest request) {
        var image = replicaManager.image();
        var indexesByLeader = new HashMap<Integer, List<Integer>>();
        for (int i = 0; i < request.getProbesCount(); i++) {
            int leader = leaderOf(request.getProbes(i), image);
            indexesByLeader.computeIfAbsent(leader, _ -> new ArrayList<>()).add(i);
        }
        var calls = new HashMap<List<Integer>, CompletableFuture<ProbeResponse>>();
        indexesByLeader.forEach((leader, indexes) -> {
            var part = request.toBuilder().setClusterId(image.clusterId()).clearProbes();
            indexes.forEach(index -> part.addProbes(request.getProbes(index)));
            calls.put(indexes, call(leader, part.build(), image));
        });
        var results =
                new ArrayList<>(
                        Collections.nCopies(request.getProbesCount(), PartitionProbe.UNAVAILABLE));
        calls.forEach((indexes, call) -> {
            var response = call.join();
            for (int i = 0; i < response.getResultsCount(); i++) {
                results.set(indexes.get(i), response.getResults(i));
            }
        });
        return ProbeResponse.newBuilder().addAllResults(results).build();
    }

    private static int leaderOf(LogProbe probe, ClusterImage image) {
        try {
            var id = Uuid.fromString(probe.getTopicId());
            var rewind = image.links().rewinds().get(id, probe.getPartition());
            if (probe.hasSaved() && rewind != null) {
                return SavedBatches.holderOf(rewind, image);
            }
            var topic = image.topic(id);
            return topic == null || !topic.hasPartition(probe.getPartition())
                    ? PartitionImage.NO_LEADER
                    : topic.partitions().get(probe.getPartition()).leader();
        } catch (IllegalArgumentException _) {
            return PartitionImage.NO_LEADER;
        }
    }

    /// The response has no results if the call fails.
    private CompletableFuture<ProbeResponse> call(
            int nodeId, ProbeRequest request, ClusterImage image) {
        var response =
                nodeId == replicaManager.nodeId()
                        ? probeLocally(replicaManager, request)
                        : callOther(image.node(nodeId), request);
        return response.exceptionally(_ -> ProbeResponse.getDefaultInstance());
    }

    private CompletableFuture<ProbeResponse> callOther(
            @Nullable NodeImage node, ProbeRequest request) {
        var address = node == null ? null : node.clusterAddress();
        if (address == null || channels == null) {
            return CompletableFuture.completedFuture(ProbeResponse.getDefaultInstance());
        }
        var stub =
                LogProbesGrpc.newStub(channels.to(address))
                        .withDeadlineAfter(CALL_TIMEOUT_MS, TimeUnit.MILLISECONDS);
        return UnaryCalls.call(observer -> stub.probe(request, observer));
    }

    private static CompletableFuture<ProbeResponse> probeLocally(
            ReplicaManager replicaManager, ProbeRequest request) {
        var results = new ArrayList<CompletableFuture<ProbeResult>>();
        for (var probe : request.getProbesList()) {
            results.add(
                    CompletableFuture.supplyAsync(
                                    () ->
                                            probe.hasSaved()
                                                    ? SavedBatches.read(replicaManager, probe)
                                                    : PartitionProbe.run(
                                                            replicaManager,
                                                            probe,
                                                            request.getCommitted()),
                                    Thread::startVirtualThread)
                            .orTimeout(PROBE_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                            .exceptionally(_ -> PartitionProbe.UNAVAILABLE));
        }
        return CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new))
                .thenApply(_ ->
                        ProbeResponse.newBuilder()
                                .addAllResults(
                                        results.stream().map(CompletableFuture::join).toList())
                                .build());
    }

    static ServerServiceDefinition serviceOf(ReplicaManager replicaManager) {
        return new Service(replicaManager).bindService();
    }

    private static final class Service extends LogProbesGrpc.LogProbesImplBase {
        private final ReplicaManager replicaManager;

        Service(ReplicaManager replicaManager) {
            this.replicaManager = replicaManager;
        }

        @Override
        public void probe(ProbeRequest request, StreamObserver<ProbeResponse> observer) {
            UnaryCalls.serve(
                    request.getClusterId(),
                    replicaManager.image().clusterId(),
                    observer,
                    () -> probeLocally(replicaManager, request));
        }
    }
}
