package io.moldau.broker.admin.cluster;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.moldau.broker.api.Actor;
import io.moldau.metadata.ClusterImage;
import io.moldau.proto.admin.AdminNodesGrpc;
import io.moldau.proto.admin.ForwardRequest;
import io.moldau.proto.admin.Payload;
import io.moldau.proto.admin.QueryRequest;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Serves the [NodeClient]s of other nodes.
public final class AdminNodesService extends AdminNodesGrpc.AdminNodesImplBase {
    private static final Logger LOGGER = LoggerFactory.getLogger(AdminNodesService.class);

    private final Supplier<ClusterImage> image;
    private final Supplier<LocalNode> node;

    /// @param node first called when another node calls
    public AdminNodesService(Supplier<ClusterImage> image, Supplier<LocalNode> node) {
        this.image = image;
        this.node = node;
    }

    @Override
    public void forward(ForwardRequest forwarded, StreamObserver<Payload> observer) {
        respond(forwarded.getClusterId(), observer, () -> handle(forwarded));
    }

    private ByteString handle(ForwardRequest forwarded) throws Exception {
        short version = (short) forwarded.getApiVersion();
        var request = ApiKeys.forId(forwarded.getApiKey()).messageType.newRequest();
        request.read(
                new ByteBufferAccessor(ByteBuffer.wrap(forwarded.getBody().toByteArray())),
                version);
        var response = node.get().requests().handle(callerOf(forwarded), request, version).get();
        return UnsafeByteOperations.unsafeWrap(
                MessageUtil.toByteBufferAccessor(response, version).buffer());
    }

    private static Caller callerOf(ForwardRequest request) throws UnknownHostException {
        return new Caller(
                new KafkaPrincipal(
                        request.getPrincipalType(),
                        request.getPrincipalName(),
                        request.getTokenAuthenticated()),
                request.getListener(),
                new InetSocketAddress(
                        InetAddress.getByAddress(request.getClientAddress().toByteArray()),
                        request.getClientPort()),
                request.hasClientId() ? Actor.Channel.KAFKA : Actor.Channel.HTTP,
                request.hasClientId() ? request.getClientId() : httpClientIdOf(request));
    }

    private static String httpClientIdOf(ForwardRequest request) {
        return request.getHttpClientId().isEmpty() ? Caller.CLIENT_ID : request.getHttpClientId();
    }

    @Override
    public void query(QueryRequest request, StreamObserver<Payload> observer) {
        respond(
                request.getClusterId(),
                observer,
                () ->
                        node.get()
                                .query(request.getName(), request.getArgument().toByteArray())
                                .map(ByteString::copyFromUtf8)
                                .orElseThrow(Status.UNIMPLEMENTED::asException));
    }

    private void respond(
            String clusterId, StreamObserver<Payload> observer, Callable<ByteString> handler) {
        if (!clusterId.equals(image.get().clusterId())) {
            observer.onError(
                    Status.PERMISSION_DENIED.withDescription("cluster id mismatch").asException());
            return;
        }
        try {
            observer.onNext(Payload.newBuilder().setBody(handler.call()).build());
            observer.onCompleted();
        } catch (Exception failure) {
            LOGGER.atWarn().setCause(failure).log("admin request of another node failed");
            observer.onError(Status.fromThrowable(failure).asException());
        }
    }
}
