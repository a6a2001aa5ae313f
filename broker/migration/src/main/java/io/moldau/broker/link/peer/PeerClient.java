package io.moldau.broker.link.peer;

import io.moldau.broker.client.ClusterClient;
import io.moldau.broker.link.client.MoldauRequests;
import io.moldau.broker.link.client.SourceConfig;
import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.common.LinkException.Kind;
import io.moldau.env.FailureCauses;
import io.moldau.env.HostPort;
import io.moldau.metadata.FeatureLevel;
import io.moldau.proto.link.LinkRequest;
import io.moldau.proto.link.LinkResponse;
import io.moldau.proto.link.PeerRequest;
import io.moldau.proto.link.PeerResponse;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Sends link requests to another Moldau cluster, one at a time. It connects on the first one.
/// Thread-safe.
@NullMarked
public final class PeerClient implements AutoCloseable {
    /// The message of a request that the other cluster has not authorized.
    public static final String DENIED =
            "the link's user needs the operations ClusterAction and Alter on the other cluster";

    private final SourceConfig config;
    private final ReentrantLock lock = new ReentrantLock();
    private volatile @Nullable ClusterClient client;
    private volatile boolean closed;

    /// The node that serves the requests for any node, until one fails. Guarded by the lock.
    private @Nullable HostPort chosen;

    public PeerClient(SourceConfig config) {
        this.config = config;
    }

    public SourceConfig config() {
        return config;
    }

    /// Sends a request of the pair. Each cluster then knows the state of the other, so the role of
    /// this one may have changed.
    public PeerResponse call(LinkContext link, PeerRequest.Builder request) throws LinkException {
        var response = ask(link, request);
        link.observe(response.getState());
        return response;
    }

    /// Like [#call], but the caller must [observe][LinkContext#observe] the peer's state.
    public PeerResponse ask(LinkContext link, PeerRequest.Builder request) throws LinkException {
        return askNode(link, null, request);
    }

    /// Like [#ask].
    ///
    /// @param node null for any
    public PeerResponse askNode(
            LinkContext link, @Nullable HostPort node, PeerRequest.Builder request)
            throws LinkException {
        request.setClusterId(link.image().clusterId())
                .setState(link.requireLink().getPair().getOwn());
        var response =
                send(node, LinkRequest.newBuilder().setLink(link.name()).setPeer(request))
                        .getPeer();
        link.onPeerState(response.getState());
        return response;
    }

    /// Sends a request once, to any node.
    public LinkResponse send(LinkRequest.Builder request) throws LinkException {
        return send(null, request);
    }

    private LinkResponse send(@Nullable HostPort node, LinkRequest.Builder request)
            throws LinkException {
        lock.lock();
        try {
            var response = exchange(node, request.build());
            if (response.getError().isEmpty()) {
                return response;
            }
            if (response.getRetriable()) {
                chooseAnother(); // The node may be cut off from its quorum.
            }
            var message = "the other cluster has responded: " + response.getError();
            if (response.getNotInPair()) {
                throw new LinkException(message, Kind.NOT_IN_PAIR);
            }
            throw response.getRetriable()
                    ? LinkException.retriable(message)
                    : new LinkException(message);
        } catch (IOException e) {
            chooseAnother();
            throw new LinkException(
                    "cannot reach the other cluster: " + config.describe(e),
                    FailureCauses.hasCause(e, SaslAuthenticationException.class)
                            ? Kind.LOGIN_REJECTED
                            : Kind.RETRIABLE);
        } finally {
            lock.unlock();
        }
    }

    private LinkResponse exchange(@Nullable HostPort node, LinkRequest request)
            throws IOException, LinkException {
        var cluster = connect();
        var broker = node != null ? node : anyNode(cluster);
        if (!FeatureLevel.STANDBY_PAIRS.isIn(MoldauRequests.highestLevel(cluster, broker))) {
            throw new LinkException(
                    "both clusters of a pair must run Moldau 0.6.0 or later, but %s does not"
                            .formatted(broker));
        }
        var response = MoldauRequests.send(cluster, broker, request);
        if (response == null) {
            throw new LinkException(DENIED, Kind.DENIED);
        }
        return response;
    }

    /// The metadata names the nodes that are not among the bootstrap servers.
    private HostPort anyNode(ClusterClient cluster) throws IOException {
        if (chosen == null) {
            var _ = cluster.metadata(List.of());
        }
        var broker = cluster.anyBroker();
        chosen = broker;
        return broker;
    }

    private void chooseAnother() {
        var cluster = client;
        if (cluster != null && chosen != null) {
            cluster.tryLast(chosen);
        }
        chosen = null;
    }

    private ClusterClient connect() throws IOException {
        var cluster = client;
        if (cluster == null && !closed) {
            cluster = config.newClient();
            client = cluster;
        }
        if (cluster == null || closed) {
            throw new IOException("the connection is closed");
        }
        return cluster;
    }

    /// Makes the request in flight fail.
    @Override
    public void close() {
        closed = true;
        var cluster = client;
        if (cluster != null) {
            cluster.abort();
        }
        lock.lock();
        try {
            if (client != null) {
                client.close();
                client = null;
            }
        } finally {
            lock.unlock();
        }
    }
}
