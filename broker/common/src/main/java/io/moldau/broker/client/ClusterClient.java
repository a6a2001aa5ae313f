package io.moldau.broker.client;

import io.moldau.env.BuildInfo;
import io.moldau.env.FailureCauses;
import io.moldau.env.HostPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ChannelState;
import org.apache.kafka.common.network.NetworkSend;
import org.apache.kafka.common.network.Selectable;
import org.apache.kafka.common.network.Selector;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.SendBuilder;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.ResponseHeader;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;
import org.jspecify.annotations.Nullable;

/// Sends one request at a time to the brokers of a cluster and waits for the response.
///
/// The records and byte fields of a response are valid until the next response is read. Not
/// thread-safe, except for [#abort()].
public final class ClusterClient implements AutoCloseable {
    /// Lower than the size that the start of a TLS record would be mistaken for.
    private static final int RESPONSE_BYTES_MAX = 256 * 1024 * 1024;

    private static final short API_VERSIONS_VERSION = 3;
    private static final int METADATA_VERSION_MAX = 12;

    private record SentRequest(HostPort broker, RequestHeader header, ApiMessage body) {}

    private final Metrics metrics;
    private final Selector selector;
    private final String clientId;
    private final long requestTimeoutMs;
    private final long connectTimeoutMs;
    private final List<HostPort> bootstrap;
    private final Map<HostPort, ApiVersionsResponseData> connected = new HashMap<>();

    /// The brokers of the latest metadata; the one that responded last is first.
    private final List<HostPort> known = new ArrayList<>();

    /// The request whose response has not been read yet.
    private @Nullable SentRequest sentAhead;

    private int correlationId;
    private volatile boolean aborted;

    /// @param settings Kafka client settings, including `bootstrap.servers`
    /// @throws org.apache.kafka.common.KafkaException if the settings are invalid
    public ClusterClient(Map<?, ?> settings) {
        var config = new AbstractConfig(AdminClientConfig.configDef(), settings, false);
        var logContext = new LogContext();
        clientId = config.getString("client.id");
        requestTimeoutMs = config.getInt("request.timeout.ms");
        connectTimeoutMs = config.getLong("socket.connection.setup.timeout.ms");
        bootstrap = config.getList("bootstrap.servers").stream().map(HostPort::parse).toList();
        var channels = ClientUtils.createChannelBuilder(config, Time.SYSTEM, logContext);
        metrics = new Metrics();
        selector =
                new Selector(
                        RESPONSE_BYTES_MAX,
                        Selector.NO_IDLE_TIMEOUT_MS,
                        metrics,
                        Time.SYSTEM,
                        "link",
                        Map.of(),
                        false,
                        false,
                        channels,
                        new ReceiveBuffer(),
                        logContext);
    }

    /// Returns the metadata of the topics, from any broker.
    public RemoteMetadata metadata(Collection<String> topics) throws IOException {
        return metadata(anyBroker(), topics);
    }

    /// Returns the metadata of the topics, as one broker has it.
    public RemoteMetadata metadata(HostPort broker, Collection<String> topics) throws IOException {
        var request =
                new MetadataRequestData()
                        .setAllowAutoTopicCreation(false)
                        .setTopics(
                                topics.stream()
                                        .map(name -> new MetadataRequestTopic().setName(name))
                                        .toList());

        var metadata =
                new RemoteMetadata(
                        send(broker, request, METADATA_VERSION_MAX, MetadataResponseData.class));
        known.clear();
        known.addAll(metadata.brokers());
        known.remove(broker);
        known.addFirst(broker);
        return metadata;
    }

    /// Returns a broker to which this client is connected.
    public HostPort anyBroker() throws IOException {
        discardSentAhead();
        poll(0);
        var candidates = new ArrayList<>(known);
        bootstrap.stream().filter(address -> !known.contains(address)).forEach(candidates::add);
        var failure = new IOException("no bootstrap server is set");
        for (var candidate : candidates) {
            try {
                versionsOf(candidate);
                return candidate;
            } catch (IOException e) {
                failure = e;
                tryLast(candidate);
            }
        }
        throw failure;
    }

    /// Makes [#anyBroker()] prefer the other brokers of the latest metadata.
    public void tryLast(HostPort broker) {
        if (known.remove(broker)) {
            known.addLast(broker);
        }
    }

    /// Returns the broker's ApiVersions response, and connects if necessary.
    public ApiVersionsResponseData versionsOf(HostPort broker) throws IOException {
        var versions = connected.get(broker);
        if (versions == null) {
            discardSentAhead();
            connect(broker);
            var request =
                    new ApiVersionsRequestData()
                            .setClientSoftwareName("moldau")
                            .setClientSoftwareVersion(BuildInfo.version());
            versions = (ApiVersionsResponseData) exchange(broker, request, API_VERSIONS_VERSION);
            connected.put(broker, versions);
        }
        return versions;
    }

    /// Returns the highest version of an API, at most `versionMax`, that both sides support.
    public short version(HostPort broker, ApiKeys key, int versionMax) throws IOException {
        var range = versionsOf(broker).apiKeys().find(key.id);
        int version = range == null ? -1 : Math.min(versionMax, range.maxVersion());
        if (range == null || version < Math.max(range.minVersion(), key.oldestVersion())) {
            throw new IOException(
                    "%s supports no usable version of the %s request; a link needs Kafka 2.8 or later"
                            .formatted(broker, key.name));
        }
        return (short) version;
    }

    /// Sends a request in the highest common version up to `versionMax`.
    public <S extends ApiMessage> S send(
            HostPort broker, ApiMessage request, int versionMax, Class<S> responseType)
            throws IOException {
        short version = version(broker, ApiKeys.forId(request.apiKey()), versionMax);
        return responseType.cast(exchange(broker, request, version));
    }

    /// Sends a request that the caller expects to pass to [#send] next, so that the broker handles
    /// it while the caller still uses the last response. If another request follows instead, the
    /// response is discarded, so the request must not change anything.
    public void sendAhead(HostPort broker, ApiMessage request, int versionMax) throws IOException {
        short version = version(broker, ApiKeys.forId(request.apiKey()), versionMax);
        var sent = begin(broker, request, version);
        // The poll that completes the send reads before it writes, so it cannot read the response.
        await(broker, requestTimeoutMs, () -> !selector.completedSends().isEmpty());
        sentAhead = sent;
    }

    /// Sends a request of an API that the broker does not advertise, in version 0.
    public ApiMessage sendUnadvertised(HostPort broker, ApiMessage request) throws IOException {
        versionsOf(broker);
        return exchange(broker, request, (short) 0);
    }

    private void connect(HostPort broker) throws IOException {
        InetAddress[] addresses;
        try {
            addresses = InetAddress.getAllByName(broker.host());
        } catch (UnknownHostException e) {
            throw new IOException("cannot resolve the host name of " + broker, e);
        }
        var id = broker.toString();
        for (int i = 0; ; i++) {
            try {
                selector.connect(
                        id,
                        new InetSocketAddress(addresses[i], broker.port()),
                        Selectable.USE_DEFAULT_BUFFER_SIZE,
                        Selectable.USE_DEFAULT_BUFFER_SIZE);
                await(broker, connectTimeoutMs, () -> selector.isChannelReady(id));
                return;
            } catch (IOException e) {
                if (i == addresses.length - 1) {
                    throw e;
                }
            }
        }
    }

    private ApiMessage exchange(HostPort broker, ApiMessage request, short version)
            throws IOException {
        var ahead = sentAhead;
        if (ahead != null && ahead.broker().equals(broker) && ahead.body().equals(request)) {
            return receive(ahead);
        }
        return receive(begin(broker, request, version));
    }

    private SentRequest begin(HostPort broker, ApiMessage request, short version)
            throws IOException {
        discardSentAhead();
        var key = ApiKeys.forId(request.apiKey());
        var header = new RequestHeader(key, version, clientId, nextCorrelationId());
        selector.send(
                new NetworkSend(broker.toString(), SendBuilder.buildRequestSend(header, request)));
        return new SentRequest(broker, header, request);
    }

    private void discardSentAhead() throws IOException {
        if (sentAhead != null) {
            receive(sentAhead);
        }
    }

    private ApiMessage receive(SentRequest sent) throws IOException {
        var broker = sent.broker();
        var header = sent.header();
        var key = header.apiKey();
        short version = header.apiVersion();
        sentAhead = null;
        selector.clearCompletedReceives();
        await(broker, requestTimeoutMs, () -> !selector.completedReceives().isEmpty());
        var payload = selector.completedReceives().iterator().next().payload();
        try {
            var responseHeader = ResponseHeader.parse(payload, key.responseHeaderVersion(version));
            if (responseHeader.correlationId() != header.correlationId()) {
                throw new IllegalStateException("wrong correlation ID");
            }
            var response = key.messageType.newResponse();
            response.read(new ByteBufferAccessor(payload), version);
            return response;
        } catch (RuntimeException e) {
            disconnect(broker);
            throw new IOException("%s sent an invalid %s response".formatted(broker, key.name), e);
        }
    }

    /// The SASL client reserves the highest IDs.
    private int nextCorrelationId() {
        correlationId = correlationId % (Integer.MAX_VALUE / 2) + 1;
        return correlationId;
    }

    private void await(HostPort broker, long timeoutMs, BooleanSupplier isDone) throws IOException {
        long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        while (true) {
            long leftMs = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime());
            if (Thread.currentThread().isInterrupted()) {
                disconnect(broker);
                throw new IOException("the wait for %s was interrupted".formatted(broker));
            }
            if (aborted || leftMs <= 0) {
                disconnect(broker);
                throw new IOException(
                        aborted
                                ? "the client is closed"
                                : "%s did not respond within %s ms".formatted(broker, timeoutMs));
            }
            poll(leftMs);
            var closed = selector.disconnected().get(broker.toString());
            if (closed != null) {
                throw disconnection(broker, closed);
            }
            if (isDone.getAsBoolean()) {
                return;
            }
        }
    }

    private void poll(long timeoutMs) throws IOException {
        selector.poll(timeoutMs);
        if (!selector.disconnected().isEmpty()) {
            connected
                    .keySet()
                    .removeIf(broker -> selector.disconnected().containsKey(broker.toString()));
        }
    }

    private static IOException disconnection(HostPort broker, ChannelState closed) {
        return new IOException(
                switch (closed.state()) {
                    case AUTHENTICATION_FAILED ->
                            "authentication with %s failed: %s"
                                    .formatted(broker, rootMessage(closed.exception()));
                    case AUTHENTICATE ->
                            "%s closed the connection during authentication; check security.protocol"
                                    .formatted(broker);
                    case NOT_CONNECTED -> "cannot connect to " + broker;
                    case READY, EXPIRED, FAILED_SEND, LOCAL_CLOSE ->
                            "%s closed the connection".formatted(broker);
                },
                closed.exception());
    }

    private void disconnect(HostPort broker) {
        selector.close(broker.toString());
        connected.remove(broker);
    }

    /// Returns a description of an error code for an operator.
    public static String describe(short errorCode) {
        var error = Errors.forCode(errorCode);
        return "%s (%s)".formatted(error.name(), error.message().replaceAll("\\.$", ""));
    }

    /// Makes the request in flight and all later ones fail. Thread-safe.
    public void abort() {
        aborted = true;
        selector.wakeup();
    }

    @Override
    public void close() {
        selector.close();
        metrics.close();
    }

    public static String rootMessage(Throwable failure) {
        var root = FailureCauses.rootCause(failure);
        return root.getMessage() == null || root.getMessage().isBlank()
                ? root.getClass().getSimpleName()
                : root.getMessage().strip().replaceAll("\\.$", "");
    }
}
