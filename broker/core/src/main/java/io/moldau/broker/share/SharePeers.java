package io.moldau.broker.share;

import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Channel;
import io.grpc.stub.StreamObserver;
import io.moldau.broker.partition.AppendJob;
import io.moldau.broker.partition.PartitionLookup;
import io.moldau.broker.partition.ReplicaManager;
import io.moldau.broker.partition.append.AppendOptions;
import io.moldau.env.HostPort;
import io.moldau.log.AppendResult;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.TopicImage;
import io.moldau.metadata.share.ShareGroupImage;
import io.moldau.peer.PeerCaller;
import io.moldau.peer.PeerServer;
import io.moldau.peer.UnaryCalls;
import io.moldau.proto.share.AppendRequest;
import io.moldau.proto.share.AppendResponse;
import io.moldau.proto.share.DescribeRequest;
import io.moldau.proto.share.DescribeResponse;
import io.moldau.proto.share.SharePartitionStatus;
import io.moldau.proto.share.SharePartitionsGrpc;
import io.moldau.proto.share.TopicId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/// The calls of share groups to the leader of a partition, which may be this node. Thread-safe.
public final class SharePeers {
    private static final int APPEND_TIMEOUT_MS = 10_000;
    private static final long DESCRIBE_TIMEOUT_MS = 3_000;

    private final ReplicaManager replicaManager;
    private final PeerCaller<SharePartitionsGrpc.SharePartitionsStub> peers =
            new PeerCaller<>(SharePartitionsGrpc::newStub);

    public SharePeers(ReplicaManager replicaManager) {
        this.replicaManager = replicaManager;
    }

    /// Enables calls to other nodes, and serves theirs.
    public void connect(
            PeerServer server,
            Function<HostPort, Channel> channels,
            SharePartitionManager manager) {
        peers.connect(channels);
        server.serve(SharePartitionsGrpc.SERVICE_NAME, () -> new Service(manager).bindService());
    }

    /// Appends a batch of dead letters. Completes with the reason if it is not known to be
    /// committed.
    CompletableFuture<Optional<String>> append(TopicImage topic, int partition, ByteBuffer batch) {
        int leader = topic.partitions().get(partition).leader();
        if (leader == replicaManager.nodeId()) {
            return appendLocally(topic.id(), partition, batch);
        }
        var request =
                AppendRequest.newBuilder()
                        .setClusterId(replicaManager.image().clusterId())
                        .setTopicId(
                                TopicId.newBuilder()
                                        .setHigh(topic.id().getMostSignificantBits())
                                        .setLow(topic.id().getLeastSignificantBits()))
                        .setPartition(partition)
                        .setBatch(UnsafeByteOperations.unsafeWrap(batch))
                        .build();
        return peers.<AppendResponse>call(
                        replicaManager.image().node(leader),
                        APPEND_TIMEOUT_MS,
                        (stub, observer) -> stub.appendDeadLetters(request, observer))
                .handle((response, failure) ->
                        failure == null
                                ? Optional.of(response.getError()).filter(error -> !error.isEmpty())
                                : Optional.of(
                                        "the leader of partition %s is not available"
                                                .formatted(partition)));
    }

    private CompletableFuture<Optional<String>> appendLocally(
            Uuid topicId, int partition, ByteBuffer batch) {
        var lookup = replicaManager.findLeader(topicId, partition, -1);
        if (lookup instanceof PartitionLookup.Unavailable(var error, _, _)) {
            return CompletableFuture.completedFuture(Optional.of(error.message()));
        }
        return new AppendJob(
                        replicaManager.appendScheduler(),
                        List.of(new AppendJob.Item(lookup, batch)),
                        new AppendOptions(true, APPEND_TIMEOUT_MS, false))
                .start()
                .thenApply(items ->
                        items.getFirst().result() instanceof AppendResult.Rejected rejected
                                ? Optional.of(rejected.message())
                                : Optional.empty());
    }

    /// Describes a group's share partitions on all of their leaders. The partitions of a leader
    /// that does not respond are left out.
    public CompletableFuture<List<SharePartitionStatus>> describe(
            ShareGroupImage group, SharePartitionManager local) {
        var image = replicaManager.image();
        var leaders =
                group.topics().keySet().stream()
                        .map(image::topic)
                        .filter(Objects::nonNull)
                        .flatMap(topic -> topic.partitions().stream())
                        .map(PartitionImage::leader)
                        .distinct()
                        .toList();
        var request =
                DescribeRequest.newBuilder()
                        .setClusterId(image.clusterId())
                        .setGroup(group.groupId())
                        .build();
        var all = CompletableFuture.completedFuture(List.<SharePartitionStatus>of());
        for (int leader : leaders) {
            var part =
                    leader == replicaManager.nodeId()
                            ? local.describe(group.groupId())
                            : peers.<DescribeResponse>call(
                                            replicaManager.image().node(leader),
                                            DESCRIBE_TIMEOUT_MS,
                                            (stub, observer) -> stub.describe(request, observer))
                                    .thenApply(DescribeResponse::getPartitionsList);
            all =
                    all.thenCombine(
                            part.exceptionally(_ -> List.of()),
                            (left, right) -> Stream.concat(left.stream(), right.stream()).toList());
        }
        return all;
    }

    private final class Service extends SharePartitionsGrpc.SharePartitionsImplBase {
        private final SharePartitionManager manager;

        Service(SharePartitionManager manager) {
            this.manager = manager;
        }

        @Override
        public void appendDeadLetters(
                AppendRequest request, StreamObserver<AppendResponse> observer) {
            serve(
                    request.getClusterId(),
                    observer,
                    () ->
                            appendIfEnabled(request)
                                    .thenApply(error ->
                                            AppendResponse.newBuilder()
                                                    .setError(error.orElse(""))
                                                    .build()));
        }

        private CompletableFuture<Optional<String>> appendIfEnabled(AppendRequest request) {
            var topicId = new Uuid(request.getTopicId().getHigh(), request.getTopicId().getLow());
            var image = replicaManager.image();
            var name = image.topicName(topicId);
            if (name == null || !DeadLetterTopics.isEnabled(name, image)) {
                return CompletableFuture.completedFuture(
                        Optional.of("its leader does not know it as a dead-letter topic"));
            }
            var batch = ByteBuffer.wrap(request.getBatch().toByteArray());
            return appendLocally(topicId, request.getPartition(), batch);
        }

        @Override
        public void describe(DescribeRequest request, StreamObserver<DescribeResponse> observer) {
            serve(
                    request.getClusterId(),
                    observer,
                    () ->
                            manager.describeLatest(request.getGroup())
                                    .thenApply(statuses ->
                                            DescribeResponse.newBuilder()
                                                    .addAllPartitions(statuses)
                                                    .build()));
        }

        private <T> void serve(
                String clusterId,
                StreamObserver<T> observer,
                Supplier<CompletableFuture<T>> handler) {
            UnaryCalls.serve(clusterId, replicaManager.image().clusterId(), observer, handler);
        }
    }
}
