package io.moldau.broker.api.group;

import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestFailure;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.group.GroupCoordinator;
import java.util.LinkedHashMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResult;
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
    @Override
    public CompletableFuture<DeleteGroupsResponseData> handle(
            RequestContext context, DeleteGroupsRequestData request) {
        var deletions = new LinkedHashMap<String, CompletableFuture<Errors>>();
        request.groupsNames().forEach(id -> deletions.computeIfAbsent(id, this::delete));
        return CompletableFuture.allOf(deletions.values().toArray(CompletableFuture[]::new))
                .thenApply(_ -> {
                    var response = new DeleteGroupsResponseData();
                    deletions.forEach(
                            (id, error) -> response.results().add(result(id, error.join())));
                    return response;
                });
    }

    private CompletableFuture<Errors> delete(String groupId) {
        return groups.delete(groupId)
                .exceptionally(
                        failure -> RequestFailure.of(ApiKeys.DELETE_GROUPS, failure).error());
    }

    private static DeletableGroupResult result(String groupId, Errors error) {
        return new DeletableGroupResult()
                .setGroupId(groupId)
                .setErrorCode(error.code())
                .setErrorMessage(error == Errors.NONE ? null : error.message());
    }

    @Override
    public DeleteGroupsResponseData errorResponse(
            DeleteGroupsRequestData request, Errors error, String message) {
        var response = new DeleteGroupsResponseData();
        request.groupsNames().stream()
                .distinct()
                .forEach(id -> response.results().add(result(id, error)));
        return response;
    }
}
