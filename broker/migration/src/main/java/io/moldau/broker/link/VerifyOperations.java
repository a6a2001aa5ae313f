package io.moldau.broker.link;

import io.moldau.broker.link.client.MoldauRequests;
import io.moldau.broker.link.client.SourceConfig;
import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.compare.ClusterComparison;
import io.moldau.broker.link.copy.PartitionVerifier;
import io.moldau.broker.link.source.SourceCluster;
import io.moldau.broker.link.sync.SourceCheck;
import io.moldau.broker.partition.PartitionLookup;
import io.moldau.broker.partition.ReplicaManager;
import io.moldau.metadata.TopicImage;
import io.moldau.proto.link.CompareRequest;
import io.moldau.proto.link.Comparison;
import io.moldau.proto.link.LinkChange;
import io.moldau.proto.link.LinkRequest;
import io.moldau.proto.link.LinkResponse;
import io.moldau.proto.link.LinkedTopic;
import io.moldau.proto.link.LinkedTopic.State;
import io.moldau.proto.link.VerifyRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;

/// The requests of `moldau link verify`, for a link or for a source without one. They block.
final class VerifyOperations {
    /// Leaves time for the last comparison within the timeout of the command's request.
    private static final long WAIT_MS_MAX = 60_000;

    private static final int REPORT_BYTES_MAX = 1024 * 1024;

    private final LinkContext link;
    private final SourceConfig source;

    VerifyOperations(LinkContext link, LinkRequest request) throws LinkException {
        this.link = link;
        var settings =
                hasLink()
                        ? link.requireLink().getSettings()
                        : request.getSource().toBuilder().setTopics(".*").build();
        this.source = new SourceConfig(link.name(), settings);
    }

    private boolean hasLink() {
        return !link.name().isEmpty();
    }

    LinkResponse.Builder compare(CompareRequest request) throws LinkException {
        var pattern = CutoverOperations.compile(request.getTopics());
        // Unlike the admin client, this fails at once if the source is unreachable.
        var clusterId = SourceCheck.clusterIdOf(source);
        if (!hasLink() && clusterId.equals(link.image().clusterId())) {
            rejectOwnAddress();
        }
        try (var cluster = new SourceCluster(source)) {
            if (hasLink()) {
                cluster.checkClusterId(link.requireLink().getSourceClusterId());
            }
            return LinkResponse.newBuilder()
                    .setComparison(
                            ClusterComparison.forVerification(
                                    link,
                                    cluster,
                                    () ->
                                            topics().filter(topic ->
                                                            pattern.matches(topic.getName()))
                                                    .toList(),
                                    pattern::matches,
                                    request.getLogsList(),
                                    Math.min(request.getWaitMs(), WAIT_MS_MAX)));
        }
    }

    /// After an import, this cluster has Kafka's ID and usually its addresses too.
    private void rejectOwnAddress() throws LinkException {
        try (var client = source.newClient()) {
            var brokers = new ArrayList<>(client.metadata(List.of()).brokers());
            brokers.add(client.anyBroker());
            for (var broker : brokers) {
                if (MoldauRequests.highestLevel(client, broker) != 0) {
                    throw new LinkException(
                            "%s is a node of this cluster. Start Kafka with other listeners and advertised.listeners, and name those with --from."
                                    .formatted(broker));
                }
            }
        } catch (IOException e) {
            throw new LinkException("Cannot use the source: %s.".formatted(source.describe(e)));
        }
    }

    private Stream<LinkedTopic> topics() {
        return hasLink()
                ? link.topics().stream().filter(topic -> topic.getState() != State.DELETED)
                : link.image().topics().stream()
                        .map(TopicImage::name)
                        .filter(name -> !Topic.isInternal(name))
                        .map(VerifyOperations::withoutLink);
    }

    private static LinkedTopic withoutLink(String topic) {
        return LinkedTopic.newBuilder()
                .setName(topic)
                .setState(State.PROMOTED)
                .setSourceTopicId(Uuid.ZERO_UUID.toString())
                .build();
    }

    LinkResponse.Builder verify(VerifyRequest request, ReplicaManager replicaManager)
            throws LinkException {
        var name = new TopicPartition(request.getTopic(), request.getPartition());
        var topic =
                hasLink() ? link.image().links().topic(name.topic()) : withoutLink(name.topic());
        if (topic == null || !topic.getLink().equals(link.name())) {
            throw new LinkException("The link has no topic %s.".formatted(name.topic()));
        }
        if (!(replicaManager.findLeader(name, -1)
                instanceof PartitionLookup.Found(var partition))) {
            throw LinkException.retriable("The leader of %s has changed.".formatted(name));
        }
        try {
            long from = request.getFromOffset();
            long to = request.getToOffset();
            var range = PartitionVerifier.verify(link, source, topic, partition, from, to);
            return LinkResponse.newBuilder().setVerified(range);
        } catch (IOException e) {
            throw LinkException.retriable(
                    "Cannot verify %s: %s.".formatted(name, source.describe(e)));
        }
    }

    /// Keeps a report for the console.
    LinkResponse.Builder save(Comparison comparison) throws LinkException {
        if (comparison.getSerializedSize() > REPORT_BYTES_MAX) {
            throw new LinkException("The report of a comparison must be smaller than 1 MiB.");
        }
        link.apply(LinkChange.newBuilder().setSaveComparison(comparison));
        return LinkResponse.newBuilder();
    }
}
