package io.moldau.broker.link.source;

import io.moldau.broker.link.client.SourceConfig;
import io.moldau.broker.link.common.LinkException;
import io.moldau.metadata.FeatureLevel;
import io.moldau.proto.link.DescribeRequest;
import io.moldau.proto.link.LinkRequest;
import io.moldau.proto.link.LinkResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.NullMarked;

/// Asks a source for the ranges of schema IDs that its records may have.
@NullMarked
public final class SourceSchemaIds {
    private SourceSchemaIds() {}

    /// Returns none for Kafka, and if the link's user may not describe the source's cluster.
    public static List<Integer> rangesOf(SourceConfig config) throws LinkException {
        try (var client = config.newClient()) {
            var broker = client.anyBroker();
            var levels =
                    client.versionsOf(broker).supportedFeatures().find(FeatureLevel.FEATURE_NAME);
            if (levels == null || !FeatureLevel.SCHEMA_ID_RANGES.isIn(levels.maxVersion())) {
                return List.of();
            }
            var request =
                    LinkRequest.newBuilder()
                            .setDescribe(DescribeRequest.newBuilder().setWithoutTopics(true))
                            .build();
            var envelope =
                    (EnvelopeResponseData)
                            client.sendUnadvertised(
                                    broker,
                                    new EnvelopeRequestData()
                                            .setRequestData(
                                                    ByteBuffer.wrap(request.toByteArray())));
            if (envelope.errorCode() != Errors.NONE.code()) {
                return List.of();
            }
            var response = LinkResponse.parseFrom(envelope.responseData());
            if (!response.getError().isEmpty()) {
                throw new IOException(response.getError());
            }
            return response.getSchemaIdRangesList();
        } catch (IOException e) {
            throw new LinkException(
                    "Cannot read which schema ids the source uses (%s). Repeat the command."
                            .formatted(config.describe(e)));
        }
    }
}
