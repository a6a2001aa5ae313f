package io.moldau.cli.link;

import io.moldau.broker.client.StandbyAccess;
import io.moldau.broker.link.report.LinkProgress;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.ClientOptions;
import io.moldau.cli.common.EnvelopeClient;
import io.moldau.env.HostPort;
import io.moldau.proto.link.DescribeRequest;
import io.moldau.proto.link.FailbackRequest;
import io.moldau.proto.link.LinkRequest;
import io.moldau.proto.link.LinkResponse;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/// Sends link requests to a Moldau cluster.
final class LinkClient implements AutoCloseable {
    /// A node may wait for several requests to the source.
    private static final int REQUEST_TIMEOUT_MS = 90_000;

    private final EnvelopeClient client;
    private final String bootstrapServers;
    private String begunOperation = "";

    LinkClient(ClientOptions options) {
        var properties = options.properties(Map.of("request.timeout.ms", REQUEST_TIMEOUT_MS));
        bootstrapServers = properties.getProperty("bootstrap.servers");
        if (!StandbyAccess.isAdministrator(properties.getProperty("client.id"))) {
            // A cluster that is not the primary would only close the connection.
            var refusal = options.pairRefusal();
            if (refusal.isPresent()) {
                throw CliException.failure(refusal.get());
            }
        }
        client = new EnvelopeClient(properties);
    }

    String bootstrapServers() {
        return bootstrapServers;
    }

    /// Makes a later loss of the connection say that the cluster completes the operation.
    void onBegun(String operation) {
        begunOperation = operation;
    }

    /// Sends a request once, to any node.
    LinkResponse send(LinkRequest.Builder request) {
        try {
            return checked(sendTo(client.cluster().anyBroker(), request));
        } catch (IOException e) {
            throw EnvelopeClient.outcomeUnknown(e, "link list");
        }
    }

    /// @param link empty for all links
    LinkResponse describe(String link, boolean withTopics) throws InterruptedException {
        var request =
                LinkRequest.newBuilder()
                        .setLink(link)
                        .setDescribe(DescribeRequest.newBuilder().setWithoutTopics(!withTopics));
        return sendRepeatable(request);
    }

    LinkProgress progress(String link) throws InterruptedException {
        return progressIn(describe(link, true));
    }

    /// Describes a link when it has copied what its source has now, or after some time.
    LinkResponse awaitCopies(String link) throws InterruptedException {
        return sendRepeatable(
                LinkRequest.newBuilder()
                        .setLink(link)
                        .setDescribe(DescribeRequest.newBuilder().setAwaitsCopies(true)));
    }

    static LinkProgress progressIn(LinkResponse response) {
        return new LinkProgress(
                response.getLinks(0), response.getTopicsList(), response.getNowMs());
    }

    /// Sends a request that may be repeated to any node.
    LinkResponse sendRepeatable(LinkRequest.Builder request) throws InterruptedException {
        return retry(() -> sendTo(client.cluster().anyBroker(), request));
    }

    /// Sends a request that may be repeated to the leader of a partition.
    LinkResponse sendToLeader(TopicPartition partition, LinkRequest.Builder request)
            throws InterruptedException {
        return retry(() -> {
            var leader = client.cluster().metadata(List.of(partition.topic())).leaderOf(partition);
            return sendTo(leader.address(), request);
        });
    }

    private LinkResponse retry(EnvelopeClient.Attempt<LinkResponse> attempt)
            throws InterruptedException {
        LinkResponse response;
        try {
            response = EnvelopeClient.retry(attempt, LinkResponse::getRetriable);
        } catch (CliException e) {
            throw begunOperation.isEmpty()
                    ? e
                    : new CliException(
                            e.exitStatus(),
                            "%s The %s has begun, and continues when the cluster runs; repeat the command to follow it."
                                    .formatted(e.getMessage(), begunOperation));
        }
        return checked(response);
    }

    private static LinkResponse checked(LinkResponse response) {
        var error = response.getError();
        if (!error.isEmpty()) {
            var sentence = Character.toUpperCase(error.charAt(0)) + error.substring(1);
            throw CliException.failure(sentence.endsWith(".") ? sentence : sentence + ".");
        }
        return response;
    }

    private LinkResponse sendTo(HostPort broker, LinkRequest.Builder request) throws IOException {
        if (!client.isMoldau(broker)) {
            throw CliException.failure(
                    "%s is not a Moldau node. -b names the Moldau cluster, and --from the source."
                            .formatted(broker));
        }
        var topicPermission =
                "%s on the topics of the link%s; 'moldau acls denials' names the missing permission"
                        .formatted(
                                operationOnTopics(request),
                                request.hasPromote()
                                        ? ", unless --accept transactions keeps all records"
                                        : "");
        return client.send(broker, request.build(), LinkResponse.parser(), topicPermission);
    }

    private static String operationOnTopics(LinkRequest.Builder request) {
        if (request.hasFailback()) {
            return request.getFailback().getAction() == FailbackRequest.Action.BEGIN
                    ? "Delete"
                    : "Describe";
        }
        return request.hasDelete() || request.hasPromote() ? "Delete" : "Read";
    }

    @Override
    public void close() {
        client.close();
    }
}
