package io.moldau.cli.link;

import static io.moldau.metadata.FeatureLevel.FEATURE_NAME;

import io.moldau.broker.client.ClusterClient;
import io.moldau.broker.link.report.LinkProgress;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.ClientOptions;
import io.moldau.env.HostPort;
import io.moldau.metadata.FeatureLevel;
import io.moldau.proto.link.DescribeRequest;
import io.moldau.proto.link.LinkRequest;
import io.moldau.proto.link.LinkResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.apache.kafka.common.protocol.Errors;

/// Sends link requests to a Moldau cluster.
final class LinkClient implements AutoCloseable {
    /// A node may wait for several requests to the source.
    private static final int REQUEST_TIMEOUT_MS = 90_000;

    /// Outlasts the failover of a node.
    private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(20);

    private static final Duration RETRY_BACKOFF = Duration.ofMillis(250);

    private final ClusterClient client;

    private interface Attempt {
        LinkResponse send() throws IOException;
    }

    LinkClient(ClientOptions options) {
        client =
                new ClusterClient(
                        options.properties(Map.of("request.timeout.ms", REQUEST_TIMEOUT_MS)));
    }

    /// Sends a request once, to any node.
    LinkResponse send(LinkRequest.Builder request) {
        try {
            return checked(sendTo(client.anyBroker(), request));
        } catch (IOException e) {
            throw CliException.failure(
                    "The request failed (%s); 'moldau link list' shows whether it took effect."
                            .formatted(e.getMessage()));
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
        var response = describe(link, true);
        return new LinkProgress(
                response.getLinks(0), response.getTopicsList(), response.getNowMs());
    }

    /// Sends a request that may be repeated to any node.
    LinkResponse sendRepeatable(LinkRequest.Builder request) throws InterruptedException {
        return retry(() -> sendTo(client.anyBroker(), request));
    }

    /// Sends a request that may be repeated to the leader of a partition.
    LinkResponse sendToLeader(TopicPartition partition, LinkRequest.Builder request)
            throws InterruptedException {
        return retry(() -> {
            var leader = client.metadata(List.of(partition.topic())).leaderOf(partition);
            return sendTo(leader.address(), request);
        });
    }

    private LinkResponse retry(Attempt attempt) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + RETRY_TIMEOUT.toNanos();
        while (true) {
            boolean isLast = System.nanoTime() - deadlineNanos > 0;
            try {
                var response = attempt.send();
                if (!response.getRetriable() || isLast) {
                    return checked(response);
                }
            } catch (IOException e) {
                if (isLast) {
                    throw CliException.failure("The request failed: %s.".formatted(e.getMessage()));
                }
            }
            Thread.sleep(RETRY_BACKOFF);
        }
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
        var feature = client.versionsOf(broker).supportedFeatures().find(FEATURE_NAME);
        if (feature == null) {
            throw CliException.failure(
                    "%s is not a Moldau node. -b names the Moldau cluster, and --from the source."
                            .formatted(broker));
        }
        if (!FeatureLevel.CLUSTER_LINKS.isIn(feature.maxVersion())) {
            throw CliException.failure(
                    "The version of Moldau at %s has no cluster links; upgrade every node."
                            .formatted(broker));
        }
        var envelope =
                new EnvelopeRequestData()
                        .setRequestData(ByteBuffer.wrap(request.build().toByteArray()));
        var response = (EnvelopeResponseData) client.sendUnadvertised(broker, envelope);
        if (response.errorCode() == Errors.CLUSTER_AUTHORIZATION_FAILED.code()) {
            throw CliException.failure(
                    "Authorization failed: this command needs the operation %s on the cluster."
                            .formatted(request.hasDescribe() ? "Describe" : "Alter"));
        }
        if (response.errorCode() == Errors.TOPIC_AUTHORIZATION_FAILED.code()) {
            throw CliException.failure(
                    "Authorization failed: this command needs the operation %s on the topics of the link; 'moldau acls denials' names the missing permission."
                            .formatted(request.hasDelete() ? "Delete" : "Read"));
        }
        if (response.errorCode() != Errors.NONE.code()) {
            throw CliException.failure(
                    "%s responded with %s; see its log."
                            .formatted(broker, ClusterClient.describe(response.errorCode())));
        }
        return LinkResponse.parseFrom(response.responseData());
    }

    @Override
    public void close() {
        client.close();
    }
}
