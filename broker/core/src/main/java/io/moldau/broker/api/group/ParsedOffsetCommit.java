package io.moldau.broker.api.group;

import io.moldau.broker.api.RequestFailure;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.PartitionCommit;
import io.moldau.metadata.TopicCommits;
import io.moldau.metadata.TopicImage;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponsePartition;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// The validated offsets of one commit request, and its response. The response is built while the
/// request is parsed, and modified afterwards only on errors.
public final class ParsedOffsetCommit {
    private final boolean byId;
    private final int metadataMaxChars;
    private final List<TopicCommits> valid;
    private final OffsetCommitResponseData response = new OffsetCommitResponseData();

    private ParsedOffsetCommit(int topics, boolean byId, int metadataMaxChars) {
        this.byId = byId;
        this.metadataMaxChars = metadataMaxChars;
        this.valid = new ArrayList<>(topics);
    }

    /// @param byId whether the request identifies topics by id
    /// @param metadataMaxChars `offset.metadata.max.bytes`, which Kafka counts in characters
    public static ParsedOffsetCommit parse(
            List<OffsetCommitRequestTopic> topics,
            boolean byId,
            ClusterImage image,
            int metadataMaxChars) {
        var commits = new ParsedOffsetCommit(topics.size(), byId, metadataMaxChars);
        for (var topic : topics) {
            commits.response.topics().add(commits.parseTopic(topic, commits.find(image, topic)));
        }
        return commits;
    }

    /// Returns true if the request has no valid offset.
    public boolean isEmpty() {
        return valid.isEmpty();
    }

    /// Kafka checks the size of the metadata only after it has created the group.
    public boolean hasOversizedMetadata() {
        return response.topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .anyMatch(partition ->
                        partition.errorCode() == Errors.OFFSET_METADATA_TOO_LARGE.code());
    }

    public List<TopicCommits> valid() {
        return valid;
    }

    public OffsetCommitResponseData response() {
        return response;
    }

    private Optional<TopicImage> find(ClusterImage image, OffsetCommitRequestTopic topic) {
        return Optional.ofNullable(byId ? image.topic(topic.topicId()) : image.topic(topic.name()));
    }

    private OffsetCommitResponseTopic parseTopic(
            OffsetCommitRequestTopic topic, Optional<TopicImage> found) {
        var partitionResponses =
                new ArrayList<OffsetCommitResponsePartition>(topic.partitions().size());
        var committed = new ArrayList<PartitionCommit>(topic.partitions().size());
        for (var partition : topic.partitions()) {
            var error = found.isPresent() ? check(partition, found.get()) : unknownTopicError();
            if (error == Errors.NONE) {
                committed.add(
                        new PartitionCommit(
                                partition.partitionIndex(),
                                partition.committedOffset(),
                                partition.committedLeaderEpoch(),
                                metadata(partition)));
            }
            partitionResponses.add(
                    new OffsetCommitResponsePartition()
                            .setPartitionIndex(partition.partitionIndex())
                            .setErrorCode(error.code()));
        }
        if (!committed.isEmpty()) {
            valid.add(new TopicCommits(found.get().id(), found.get().name(), committed));
        }
        return new OffsetCommitResponseTopic()
                .setName(topic.name())
                .setTopicId(topic.topicId())
                .setPartitions(partitionResponses);
    }

    private Errors check(OffsetCommitRequestPartition partition, TopicImage topic) {
        if (!topic.hasPartition(partition.partitionIndex())) {
            return Errors.UNKNOWN_TOPIC_OR_PARTITION;
        }
        return metadata(partition).length() > metadataMaxChars
                ? Errors.OFFSET_METADATA_TOO_LARGE
                : Errors.NONE;
    }

    private static String metadata(OffsetCommitRequestPartition partition) {
        return partition.committedMetadata() == null ? "" : partition.committedMetadata();
    }

    private Errors unknownTopicError() {
        return byId ? Errors.UNKNOWN_TOPIC_ID : Errors.UNKNOWN_TOPIC_OR_PARTITION;
    }

    public OffsetCommitResponseData complete(Outcome outcome) {
        switch (outcome) {
            case Outcome.Rejected(var error, _) ->
                    response.topics().forEach(topic -> fail(topic, error));
            case Outcome.OffsetsCommitted(var deletedTopics) when !deletedTopics.isEmpty() ->
                    failDeletedTopics(deletedTopics);
            case Outcome.Accepted _ -> {}
        }
        return response;
    }

    /// Returns the response once the coordinator has decided. If this node is not the coordinator,
    /// the invalid offsets keep their own errors.
    public CompletableFuture<OffsetCommitResponseData> completeAfter(
            CompletableFuture<Outcome> commit) {
        return commit.handle(
                (outcome, failure) -> complete(failure == null ? outcome : asRejection(failure)));
    }

    private static Outcome asRejection(Throwable failure) {
        var mapped = RequestFailure.of(ApiKeys.OFFSET_COMMIT, failure);
        if (mapped.error() != Errors.NOT_COORDINATOR) {
            throw new CompletionException(mapped.cause());
        }
        return new Outcome.Rejected(mapped.error(), mapped.message());
    }

    /// Fails the topics that were deleted before the command was applied.
    private void failDeletedTopics(List<Uuid> deletedTopics) {
        var ids = new HashSet<>(deletedTopics);
        var names =
                valid.stream()
                        .filter(commit -> ids.contains(commit.topicId()))
                        .map(TopicCommits::topic)
                        .collect(Collectors.toSet());
        for (var topic : response.topics()) {
            if (byId ? ids.contains(topic.topicId()) : names.contains(topic.name())) {
                fail(topic, unknownTopicError());
            }
        }
    }

    private static void fail(OffsetCommitResponseTopic topic, Errors error) {
        for (var partition : topic.partitions()) {
            if (partition.errorCode() == Errors.NONE.code()) {
                partition.setErrorCode(error.code());
            }
        }
    }
}
