package io.moldau.broker.api.group;

import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.group.GroupCoordinator;
import io.moldau.env.Clock;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.metadata.MetadataStore;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetCommitRequest;

/// `OffsetCommit`, API key 8, versions 2–10.
///
/// A commit is one command of the metadata quorum, and the response is sent when it is durable. The
/// response is built while the request is parsed, and modified afterwards only on errors.
///
/// - v2–4: the client may set the retention time of the offsets
/// - v6: the leader epoch of the last consumed record (KIP-320)
/// - v7: static members (KIP-345)
/// - v8: flexible versions
/// - v9: member epochs; GROUP_ID_NOT_FOUND replaces ILLEGAL_GENERATION for an unknown group
///   (KIP-848)
/// - v10: topic ids replace names (KIP-848)
///
/// @param metadataMaxChars `offset.metadata.max.bytes`, which Kafka counts in characters
public record OffsetCommitHandler(
        GroupCoordinator groups, MetadataStore store, IntSupplier metadataMaxChars, Clock clock)
        implements RequestHandler<OffsetCommitRequestData, OffsetCommitResponseData> {
    private static final short MEMBER_EPOCH_VERSION = 9;
    private static final short TOPIC_ID_VERSION = 10;

    /// Pipelining lets consecutive commits of a client share one entry of the metadata log.
    @Override
    public boolean pipelines() {
        return true;
    }

    @Override
    public CompletableFuture<OffsetCommitResponseData> handle(
            RequestContext context, OffsetCommitRequestData request) {
        var commits =
                ParsedOffsetCommit.parse(
                        request.topics(),
                        context.apiVersion() >= TOPIC_ID_VERSION,
                        store.image(),
                        metadataMaxChars.getAsInt());
        if (commits.isEmpty()) {
            if (commits.hasOversizedMetadata() && request.generationIdOrMemberEpoch() < 0) {
                groups.retain(request.groupId());
            }
            return CompletableFuture.completedFuture(commits.response());
        }
        long nowMs = clock.wallMs();
        long expireMs = request.retentionTimeMs() < 0 ? -1 : nowMs + request.retentionTimeMs();
        return commits.completeAfter(
                groups.commit(
                        new CommitOffsets(
                                request.groupId(),
                                nowMs,
                                expireMs,
                                commits.valid(),
                                MetadataCommand.ANY_COORDINATOR),
                        request.memberId(),
                        Optional.ofNullable(request.groupInstanceId()),
                        request.generationIdOrMemberEpoch(),
                        context.apiVersion() >= MEMBER_EPOCH_VERSION));
    }

    @Override
    public OffsetCommitResponseData errorResponse(
            OffsetCommitRequestData request, Errors error, String message) {
        return OffsetCommitRequest.getErrorResponse(request, error);
    }
}
