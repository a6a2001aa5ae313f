package io.moldau.broker.api.group;

import io.moldau.broker.api.Futures;
import io.moldau.broker.api.KeyedCollections;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestFailure;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.group.GroupCoordinator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResult;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResultCollection;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// `DeleteGroups`, API key 42, versions 0–3.
///
/// Only a group without members can be deleted. Its committed offsets are deleted with it.
///
/// - v2: flexible versions
/// - v3: an error message for each group that was not deleted
public record DeleteGroupsHandler(GroupCoordinator groups)
        implements RequestHandler<DeleteGroupsRequestData, DeleteGroupsResponseData> {
    /// Each deletion is a command. More at once would delay those of other clients, and time out.
    private static final int CONCURRENT_DELETIONS_MAX = 1_000;

    @Override
    public CompletableFuture<DeleteGroupsResponseData> handle(
            RequestContext context, DeleteGroupsRequestData request) {
        var ids = request.groupsNames().stream().distinct().toList();
        var response = emptyResponse(ids.size());
        return deleteFrom(0, ids, response, context).thenApply(_ -> response);
    }

    private CompletableFuture<?> deleteFrom(
            int start,
            List<String> ids,
            DeleteGroupsResponseData response,
            RequestContext context) {
        int end = Math.min(ids.size(), start + CONCURRENT_DELETIONS_MAX);
        var deleted =
                Futures.inOrder(ids.subList(start, end).stream().map(this::delete).toList())
                        .thenAccept(errors -> {
                            for (int i = start; i < end; i++) {
                                add(ids.get(i), errors.get(i - start), response);
                            }
                        });
        return end == ids.size()
                ? deleted
                : deleted.thenComposeAsync(
                        _ -> deleteFrom(end, ids, response, context),
                        context.connection().workers());
    }

    private CompletableFuture<Errors> delete(String groupId) {
        return groups.delete(groupId)
                .exceptionally(
                        failure -> RequestFailure.of(ApiKeys.DELETE_GROUPS, failure).error());
    }

    private static DeleteGroupsResponseData emptyResponse(int groupCount) {
        return new DeleteGroupsResponseData()
                .setResults(
                        new DeletableGroupResultCollection(
                                KeyedCollections.capacityFor(groupCount)));
    }

    private static void add(String groupId, Errors error, DeleteGroupsResponseData response) {
        var result =
                new DeletableGroupResult()
                        .setErrorCode(error.code())
                        .setErrorMessage(error == Errors.NONE ? null : error.message());
        response.results().add(result.setGroupId(groupId));
    }

    @Override
    public DeleteGroupsResponseData errorResponse(
            DeleteGroupsRequestData request, Errors error, String message) {
        var response = emptyResponse(request.groupsNames().size());
        request.groupsNames().stream().distinct().forEach(id -> add(id, error, response));
        return response;
    }
}
