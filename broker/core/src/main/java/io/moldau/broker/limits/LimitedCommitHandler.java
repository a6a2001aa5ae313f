package io.moldau.broker.limits;

import io.moldau.broker.api.DelegatingHandler;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.metadata.MetadataStore;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.jspecify.annotations.NullMarked;

/// Checks an OffsetCommit against the limits. If it exceeds one, only the partitions that would be
/// new state are rejected, so that the group keeps its progress in the others.
@NullMarked
final class LimitedCommitHandler
        extends DelegatingHandler<OffsetCommitRequestData, OffsetCommitResponseData> {
    private final RequestAdmission admission;
    private final MetadataStore store;

    LimitedCommitHandler(
            RequestHandler<OffsetCommitRequestData, OffsetCommitResponseData> handler,
            RequestAdmission admission,
            MetadataStore store) {
        super(handler);
        this.admission = admission;
        this.store = store;
    }

    @Override
    public CompletableFuture<OffsetCommitResponseData> handle(
            RequestContext context, OffsetCommitRequestData request) {
        var exceeded = admission.check(request).join(); // Complete for a commit.
        if (exceeded == null) {
            return handler.handle(context, request);
        }
        var rejection = RetriableRejections.of(request, exceeded);
        var replacing = request.duplicate();
        var adding = new OffsetCommitRequestData();
        moveNewState(replacing, adding);
        if (replacing.topics().isEmpty() || admission.check(replacing).join() != null) {
            return CompletableFuture.completedFuture(
                    handler.errorResponse(request, rejection.error(), rejection.message()));
        }
        var errors = handler.errorResponse(adding, rejection.error(), rejection.message());
        return handler.handle(context, replacing).thenApply(response -> merge(response, errors));
    }

    /// Looks at each partition once, because another commit may change the result.
    private void moveNewState(OffsetCommitRequestData from, OffsetCommitRequestData to) {
        for (var topic : from.topics()) {
            var moved =
                    new OffsetCommitRequestData.OffsetCommitRequestTopic()
                            .setName(topic.name())
                            .setTopicId(topic.topicId());
            var kept = new ArrayList<OffsetCommitRequestData.OffsetCommitRequestPartition>();
            for (var partition : topic.partitions()) {
                (CommitGrowth.isNewState(store, from.groupId(), topic, partition)
                                ? moved.partitions()
                                : kept)
                        .add(partition);
            }
            topic.setPartitions(kept);
            if (!moved.partitions().isEmpty()) {
                to.topics().add(moved);
            }
        }
        from.topics().removeIf(topic -> topic.partitions().isEmpty());
    }

    /// Lists each topic once, because some clients expect that.
    private static OffsetCommitResponseData merge(
            OffsetCommitResponseData response, OffsetCommitResponseData errors) {
        var byTopic =
                new LinkedHashMap<List<?>, OffsetCommitResponseData.OffsetCommitResponseTopic>();
        Stream.concat(response.topics().stream(), errors.topics().stream())
                .forEach(topic ->
                        byTopic.merge(
                                List.of(topic.name(), topic.topicId()),
                                topic.duplicate(),
                                (first, second) -> {
                                    first.partitions().addAll(second.partitions());
                                    return first;
                                }));
        return new OffsetCommitResponseData().setTopics(new ArrayList<>(byTopic.values()));
    }
}
