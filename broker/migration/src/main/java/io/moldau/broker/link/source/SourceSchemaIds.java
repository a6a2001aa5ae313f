package io.moldau.broker.link.source;

import io.moldau.broker.client.ClusterClient;
import io.moldau.broker.link.client.MoldauRequests;
import io.moldau.broker.link.client.SourceConfig;
import io.moldau.broker.link.common.LinkException;
import io.moldau.metadata.FeatureLevel;
import io.moldau.proto.link.DescribeRequest;
import io.moldau.proto.link.LinkRequest;
import io.moldau.proto.link.LinkResponse;
import io.moldau.proto.link.SchemaIdsRequest;
import io.moldau.proto.link.SchemaIdsResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Asks a source for the schema IDs that its records may have.
@NullMarked
public final class SourceSchemaIds {
    private SourceSchemaIds() {}

    /// Returns none for Kafka, and if the link's user may not describe the source's cluster.
    public static List<Integer> rangesOf(SourceConfig config) throws LinkException {
        try (var client = config.newClient()) {
            var response =
                    FeatureLevel.SCHEMA_ID_RANGES.isIn(highestLevel(client))
                            ? describe(client, DescribeRequest.newBuilder().setWithoutTopics(true))
                            : null;
            return response == null ? List.of() : response.getSchemaIdRangesList();
        } catch (IOException e) {
            throw new LinkException(
                    "Cannot read which schema ids the source uses (%s). Repeat the command."
                            .formatted(config.describe(e)));
        }
    }

    /// Returns false for Kafka, and for the releases that had no registry.
    public static boolean hasRegistry(SourceConfig config) throws LinkException {
        try (var client = config.newClient()) {
            return highestLevel(client) >= FeatureLevel.MINIMUM;
        } catch (IOException e) {
            throw unreadable(config.describe(e));
        }
    }

    /// Returns the entries of all pages.
    public static List<SchemaIdsResponse.Entry> list(
            SourceConfig config, SchemaIdsRequest.Builder request) throws LinkException {
        try (var client = config.newClient()) {
            var entries = new ArrayList<SchemaIdsResponse.Entry>();
            while (true) {
                var describe = DescribeRequest.newBuilder().setWithoutTopics(true);
                var response = describe(client, describe.setSchemaIds(request));
                if (response == null) {
                    throw unreadable("the link's user needs the operation Describe on its cluster");
                }
                if (!response.hasSchemaIds()) {
                    throw unreadable(
                            "it runs a version before 0.6.0; compare the schemas with 'moldau schemas import --dry-run'");
                }
                entries.addAll(response.getSchemaIds().getEntriesList());
                if (!response.getSchemaIds().hasNext()) {
                    return entries;
                }
                request.setFrom(response.getSchemaIds().getNext());
            }
        } catch (IOException e) {
            throw unreadable(config.describe(e));
        }
    }

    private static LinkException unreadable(String reason) {
        return new LinkException("cannot list the source's schemas: " + reason);
    }

    private static int highestLevel(ClusterClient client) throws IOException {
        return MoldauRequests.highestLevel(client, client.anyBroker());
    }

    /// Returns null if the request is denied.
    private static @Nullable LinkResponse describe(
            ClusterClient client, DescribeRequest.Builder describe) throws IOException {
        var request = LinkRequest.newBuilder().setDescribe(describe).build();
        var response = MoldauRequests.send(client, client.anyBroker(), request);
        if (response != null && !response.getError().isEmpty()) {
            throw new IOException(response.getError());
        }
        return response;
    }
}
