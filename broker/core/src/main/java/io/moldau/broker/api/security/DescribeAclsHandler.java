package io.moldau.broker.api.security;

import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.message.DescribeAclsResponseData.DescribeAclsResource;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourcePattern;

/// `DescribeAcls`, API key 29, versions 1–3.
///
/// Without an authorizer it returns the same error as Kafka, for which admin UIs show an empty page
/// instead of a failure.
public record DescribeAclsHandler(AclStore aclStore)
        implements RequestHandler<DescribeAclsRequestData, DescribeAclsResponseData> {
    @Override
    public CompletableFuture<DescribeAclsResponseData> handle(
            RequestContext context, DescribeAclsRequestData request) {
        if (!aclStore.isEnforced()) {
            return reject(
                    request, Errors.SECURITY_DISABLED, "No Authorizer is configured on the broker");
        }
        var filter = AclMessages.filter(request);
        if (filter.isUnknown()) {
            return reject(
                    request, Errors.INVALID_REQUEST, "The ACL filter has an unknown element.");
        }
        return aclStore.describe(filter).thenApply(DescribeAclsHandler::response);
    }

    private static DescribeAclsResponseData response(List<AclBinding> acls) {
        Map<ResourcePattern, DescribeAclsResource> resources = new LinkedHashMap<>();
        for (var acl : acls) {
            resources
                    .computeIfAbsent(acl.pattern(), DescribeAclsHandler::resource)
                    .acls()
                    .add(AclMessages.description(acl.entry()));
        }
        var response = new DescribeAclsResponseData();
        response.resources().addAll(resources.values());
        return response;
    }

    private static DescribeAclsResource resource(ResourcePattern pattern) {
        return new DescribeAclsResource()
                .setResourceType(pattern.resourceType().code())
                .setResourceName(pattern.name())
                .setPatternType(pattern.patternType().code());
    }

    @Override
    public DescribeAclsResponseData errorResponse(
            DescribeAclsRequestData request, Errors error, String message) {
        return new DescribeAclsResponseData().setErrorCode(error.code()).setErrorMessage(message);
    }
}
