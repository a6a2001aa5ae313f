package io.moldau.broker.api.security;

import io.moldau.broker.api.ItemResult;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.message.DeleteAclsResponseData.DeleteAclsFilterResult;
import org.apache.kafka.common.message.DeleteAclsResponseData.DeleteAclsMatchingAcl;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.DeleteAclsResponse;
import org.apache.kafka.server.authorizer.AclDeleteResult;
import org.apache.kafka.server.authorizer.AclDeleteResult.AclBindingDeleteResult;

/// `DeleteAcls`, API key 31, versions 1–3.
///
/// The result for a filter lists the ACLs that it matched. The response is sent when no live node
/// enforces them any longer.
public record DeleteAclsHandler(AclStore aclStore)
        implements RequestHandler<DeleteAclsRequestData, DeleteAclsResponseData> {
    @Override
    public CompletableFuture<DeleteAclsResponseData> handle(
            RequestContext context, DeleteAclsRequestData request) {
        if (!aclStore.isEnforced()) {
            return reject(request, Errors.SECURITY_DISABLED, "No Authorizer is configured.");
        }
        var filters = request.filters().stream().map(AclMessages::filter).toList();
        return aclStore.delete(
                        context, filters.stream().filter(filter -> !filter.isUnknown()).toList())
                .thenApply(deleted -> {
                    var response = new DeleteAclsResponseData();
                    var results = deleted.iterator();
                    for (var filter : filters) {
                        response.filterResults()
                                .add(
                                        filter.isUnknown()
                                                ? filterError(
                                                        Errors.INVALID_REQUEST,
                                                        "The ACL filter has an unknown element.")
                                                : result(results.next()));
                    }
                    return response;
                });
    }

    private static DeleteAclsFilterResult result(AclDeleteResult deleted) {
        var itemResult = ItemResult.of(deleted.exception());
        return itemResult.isError()
                ? filterError(itemResult.error(), itemResult.message())
                : new DeleteAclsFilterResult()
                        .setErrorMessage(null)
                        .setMatchingAcls(
                                deleted.aclBindingDeleteResults().stream()
                                        .map(DeleteAclsHandler::matching)
                                        .toList());
    }

    private static DeleteAclsMatchingAcl matching(AclBindingDeleteResult deleted) {
        var itemResult = ItemResult.of(deleted.exception());
        return DeleteAclsResponse.matchingAcl(
                deleted.aclBinding(), new ApiError(itemResult.error(), itemResult.message()));
    }

    @Override
    public DeleteAclsResponseData errorResponse(
            DeleteAclsRequestData request, Errors error, String message) {
        var response = new DeleteAclsResponseData();
        request.filters().forEach(_ -> response.filterResults().add(filterError(error, message)));
        return response;
    }

    private static DeleteAclsFilterResult filterError(Errors error, String message) {
        return new DeleteAclsFilterResult().setErrorCode(error.code()).setErrorMessage(message);
    }
}
