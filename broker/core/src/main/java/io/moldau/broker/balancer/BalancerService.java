package io.moldau.broker.balancer;

import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.env.HostPort;
import io.moldau.metadata.MinimumLevel;
import io.moldau.metadata.balancer.BalancerStatus;
import io.moldau.metadata.balancer.NodeLoad;
import io.moldau.metadata.balancer.command.BalancerStatusCodec;
import io.moldau.peer.PeerCaller;
import io.moldau.peer.PeerServer;
import io.moldau.peer.UnaryCalls;
import io.moldau.proto.balancer.BalancerGrpc;
import io.moldau.proto.balancer.DescribeRequest;
import io.moldau.proto.balancer.Load;
import io.moldau.proto.balancer.LoadRequest;
import io.moldau.quorum.MetadataQuorum;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/// The balancer as seen from any node. It makes and serves the calls between the controller and the
/// other nodes. Thread-safe.
public final class BalancerService implements AutoCloseable {
    private static final long LOAD_TIMEOUT_MS = 3_000;
    private static final long DESCRIBE_TIMEOUT_MS = 8_000;

    private final int nodeId;
    private final MetadataQuorum quorum;
    private final LocalLoad localLoad;
    private final BalancerRunner runner;
    private final PeerCaller<BalancerGrpc.BalancerStub> peers =
            new PeerCaller<>(BalancerGrpc::newStub);

    /// The balancer is inactive until [#start()].
    public BalancerService(
            int nodeId,
            MetadataQuorum quorum,
            Supplier<BrokerConfig> settings,
            LocalLoad localLoad) {
        this.nodeId = nodeId;
        this.quorum = quorum;
        this.localLoad = localLoad;
        this.runner =
                new BalancerRunner(quorum, () -> BalancerConfig.read(settings.get()), this::loadOf);
    }

    public void start() {
        runner.start();
    }

    /// Enables calls to other nodes, and serves theirs.
    public void connect(PeerServer server, Function<HostPort, Channel> channels) {
        peers.connect(channels);
        server.serve(BalancerGrpc.SERVICE_NAME, () -> new PeerService().bindService());
    }

    /// Requests the status from the controller. It reflects every command that this node has
    /// applied. The future fails if the controller is unavailable.
    ///
    /// @param preview true to list the moves that the balancer would make if it were enabled and
    ///   not paused
    public CompletableFuture<BalancerStatus> describe(boolean preview) {
        var image = quorum.image();
        if (!MinimumLevel.isReached(image)) {
            return CompletableFuture.completedFuture(BalancerStatus.UNAVAILABLE);
        }
        int controller = quorum.leaderId().orElse(-1);
        if (controller == nodeId) {
            return describeLocally(preview, image.appliedIndex());
        }
        var request =
                DescribeRequest.newBuilder()
                        .setClusterId(image.clusterId())
                        .setPreview(preview)
                        .setAppliedIndex(image.appliedIndex())
                        .build();
        return peers.<io.moldau.proto.balancer.Status>call(
                        quorum.image().node(controller),
                        DESCRIBE_TIMEOUT_MS,
                        (stub, observer) -> stub.describe(request, observer))
                .thenApply(BalancerStatusCodec::decode);
    }

    /// Completes with empty unless this node is the controller.
    public CompletableFuture<Optional<BalancerStats>> stats() {
        return runner.stats();
    }

    private CompletableFuture<BalancerStatus> describeLocally(boolean preview, long appliedIndex) {
        return quorum.applied(appliedIndex)
                .thenCompose(_ -> runner.describe(preview))
                .thenApply(status ->
                        status.orElseThrow(Status.FAILED_PRECONDITION::asRuntimeException))
                .orTimeout(DESCRIBE_TIMEOUT_MS, TimeUnit.MILLISECONDS);
    }

    /// Asks a node for the space above `disk.min.free.bytes` on each file system that accepts
    /// replicas.
    public CompletableFuture<List<Long>> freeBytesOf(int id) {
        return loadOf(id)
                .thenApply(load ->
                        load.disks().stream()
                                .filter(disk -> disk.capacityBytes() > 0)
                                .map(NodeLoad.Disk::freeBytes)
                                .toList());
    }

    private CompletableFuture<NodeLoad> loadOf(int id) {
        if (id == nodeId) {
            return localLoad.measure().orTimeout(LOAD_TIMEOUT_MS, TimeUnit.MILLISECONDS);
        }
        var request = LoadRequest.newBuilder().setClusterId(quorum.image().clusterId()).build();
        return peers.<Load>call(
                        quorum.image().node(id),
                        LOAD_TIMEOUT_MS,
                        (stub, observer) -> stub.getLoad(request, observer))
                .thenApply(BalancerStatusCodec::decode);
    }

    private final class PeerService extends BalancerGrpc.BalancerImplBase {
        @Override
        public void getLoad(LoadRequest request, StreamObserver<Load> observer) {
            UnaryCalls.serve(
                    request.getClusterId(),
                    quorum.image().clusterId(),
                    observer,
                    () -> localLoad.measure().thenApply(BalancerStatusCodec::encode));
        }

        @Override
        public void describe(
                DescribeRequest request, StreamObserver<io.moldau.proto.balancer.Status> observer) {
            UnaryCalls.serve(
                    request.getClusterId(),
                    quorum.image().clusterId(),
                    observer,
                    () ->
                            describeLocally(request.getPreview(), request.getAppliedIndex())
                                    .thenApply(BalancerStatusCodec::encode));
        }
    }

    @Override
    public void close() {
        runner.close();
    }
}
