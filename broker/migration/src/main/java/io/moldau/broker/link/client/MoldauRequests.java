package io.moldau.broker.link.client;

import io.moldau.broker.client.ClusterClient;
import io.moldau.env.HostPort;
import io.moldau.metadata.FeatureLevel;
import io.moldau.proto.link.LinkRequest;
import io.moldau.proto.link.LinkResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Recognizes a source that is a Moldau cluster, and sends it the requests that only Moldau serves.
@NullMarked
public final class MoldauRequests {
    private MoldauRequests() {}

    /// Returns the highest feature level that a broker supports, or 0 for Kafka.
    public static int highestLevel(ClusterClient client, HostPort broker) throws IOException {
        var levels = client.versionsOf(broker).supportedFeatures().find(FeatureLevel.FEATURE_NAME);
        return levels == null ? 0 : levels.maxVersion();
    }

    /// Returns null if the link's user lacks the request's operation on the cluster.
    public static @Nullable LinkResponse send(
            ClusterClient client, HostPort broker, LinkRequest request) throws IOException {
        var envelope =
                new EnvelopeRequestData().setRequestData(ByteBuffer.wrap(request.toByteArray()));
        var response = (EnvelopeResponseData) client.sendUnadvertised(broker, envelope);
        return switch (Errors.forCode(response.errorCode())) {
            case NONE -> LinkResponse.parseFrom(response.responseData());
            case CLUSTER_AUTHORIZATION_FAILED -> null;
            default -> throw new IOException(ClusterClient.describe(response.errorCode()));
        };
    }
}
