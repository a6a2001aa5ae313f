package io.moldau.cli.common;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.moldau.broker.acl.EnvelopeOperations;
import io.moldau.broker.client.ClusterClient;
import io.moldau.env.HostPort;
import io.moldau.metadata.FeatureLevel;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.NullMarked;

/// Sends Moldau's own requests, each in an Envelope, to the Kafka listeners of a cluster. Not
/// thread-safe.
@NullMarked
public final class EnvelopeClient implements AutoCloseable {
    /// Outlasts the failover of a node.
    private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(30);

    private static final Duration RETRY_BACKOFF = Duration.ofMillis(250);

    private final ClusterClient cluster;

    /// One attempt of a request that may be repeated.
    public interface Attempt<T> {
        T send() throws IOException;
    }

    /// @param settings the settings of a Kafka client
    public EnvelopeClient(Map<?, ?> settings) {
        cluster = new ClusterClient(settings);
    }

    public ClusterClient cluster() {
        return cluster;
    }

    /// Returns false for Kafka, which closes the connection on an Envelope and logs an error.
    public boolean isMoldau(HostPort broker) throws IOException {
        return cluster.versionsOf(broker).supportedFeatures().find(FeatureLevel.FEATURE_NAME)
                != null;
    }

    /// Sends a request that needs no permission on a topic.
    public <T> T send(HostPort broker, MessageLite request, Parser<T> response) throws IOException {
        return send(broker, request, response, "on a topic");
    }

    /// Sends a request once.
    ///
    /// @param topicPermission what the request needs on topics, in case the node does not name it
    /// @throws CliException if the node rejects the Envelope
    public <T> T send(
            HostPort broker, MessageLite request, Parser<T> response, String topicPermission)
            throws IOException {
        var envelope =
                new EnvelopeRequestData().setRequestData(ByteBuffer.wrap(request.toByteArray()));
        var result = (EnvelopeResponseData) cluster.sendUnadvertised(broker, envelope);
        var data = result.responseData();
        return switch (Errors.forCode(result.errorCode())) {
            case NONE -> response.parseFrom(data);
            case CLUSTER_AUTHORIZATION_FAILED ->
                    throw denied(
                            (EnvelopeOperations.isRead(request) ? "Describe" : "Alter")
                                    + " on the cluster");
            case TOPIC_AUTHORIZATION_FAILED ->
                    throw denied(
                            data != null && data.hasRemaining()
                                    ? StandardCharsets.UTF_8.decode(data).toString()
                                    : topicPermission);
            default ->
                    throw CliException.failure(
                            "%s responded with %s; see its log."
                                    .formatted(broker, ClusterClient.describe(result.errorCode())));
        };
    }

    private static CliException denied(String permission) {
        return CliException.failure(
                "Authorization failed: this command needs the operation %s.".formatted(permission));
    }

    /// Repeats a request while it fails or its response is retriable, for as long as a failover can
    /// take. Returns the last response.
    ///
    /// @throws CliException if the last attempt has no response
    public static <T> T retry(Attempt<T> attempt, Predicate<T> isRetriable)
            throws InterruptedException {
        for (var poller = new Poller(RETRY_BACKOFF, RETRY_TIMEOUT); ; poller.awaitNext()) {
            try {
                var response = attempt.send();
                if (poller.isLastAttempt() || !isRetriable.test(response)) {
                    return response;
                }
            } catch (IOException e) {
                if (poller.isLastAttempt()) {
                    throw failed(e);
                }
            }
        }
    }

    public static CliException failed(IOException cause) {
        return CliException.failure("The request failed: %s.".formatted(cause.getMessage()));
    }

    /// For a change that must not be repeated.
    ///
    /// @param command shows the outcome
    public static CliException outcomeUnknown(IOException cause, String command) {
        return CliException.failure(
                "The request failed (%s); 'moldau %s' shows whether it took effect."
                        .formatted(cause.getMessage(), command));
    }

    @Override
    public void close() {
        cluster.close();
    }
}
