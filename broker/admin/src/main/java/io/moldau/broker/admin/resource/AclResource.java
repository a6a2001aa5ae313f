package io.moldau.broker.admin.resource;

import io.moldau.broker.acl.AuthorizationRequest;
import io.moldau.broker.acl.AuthorizationResult;
import io.moldau.broker.acl.NameSpelling;
import io.moldau.broker.acl.Resource;
import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.cluster.NodeQueries;
import io.moldau.broker.admin.cluster.NodeQueries.DenialsReport;
import io.moldau.broker.admin.json.JsonType;
import io.moldau.broker.admin.model.AccessModel.AclDecision;
import io.moldau.broker.admin.model.AccessModel.AclEntry;
import io.moldau.broker.admin.model.AccessModel.Denial;
import io.moldau.broker.admin.model.AccessModel.ExplainAclRequest;
import io.moldau.broker.admin.model.Page;
import io.moldau.broker.admin.model.PageQuery;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.broker.admin.route.ApiRoutes;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.CreateAclsRequest;
import org.apache.kafka.common.requests.DeleteAclsRequest;
import org.apache.kafka.common.requests.DescribeAclsResponse;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/// ACLs, their explanation and the recent denials.
///
/// @param explainer decides a request with the node's authorizer
record AclResource(Function<AuthorizationRequest, AuthorizationResult> explainer) {
    private static final int VERSION = 3;

    void register(ApiHandlers handlers) {
        handlers.on(ApiRoutes.ACLS, AclResource::list);
        handlers.on(ApiRoutes.EXPLAIN_ACL, (_, request) -> explain(request));
        handlers.on(ApiRoutes.DENIALS, AclResource::denials);
        handlers.onChange(ApiRoutes.CREATE_ACL, AclResource::create);
        handlers.onChange(ApiRoutes.DELETE_ACL, AclResource::delete);
    }

    private static Page<AclEntry> list(ApiCall call, PageQuery query) {
        var describe =
                new DescribeAclsRequestData()
                        .setResourceTypeFilter(ResourceType.ANY.code())
                        .setResourceNameFilter(null)
                        .setPatternTypeFilter(PatternType.ANY.code())
                        .setPrincipalFilter(null)
                        .setHostFilter(null)
                        .setOperation(AclOperation.ANY.code())
                        .setPermissionType(AclPermissionType.ANY.code());
        var response = call.send(describe, VERSION, DescribeAclsResponseData.class);
        ApiException.check(response.errorCode(), response.errorMessage());
        var acls =
                DescribeAclsResponse.aclBindings(response.resources()).stream()
                        .map(AclResource::entry)
                        .toList();
        return Pages.of(
                AclEntry.class,
                acls,
                query,
                Comparator.comparing(AclEntry::principal)
                        .thenComparing(AclEntry::resourceType)
                        .thenComparing(AclEntry::resourceName)
                        .thenComparing(AclEntry::operation)
                        .thenComparing(AclEntry::patternType)
                        .thenComparing(AclEntry::permission)
                        .thenComparing(AclEntry::host));
    }

    private static AclEntry entry(AclBinding acl) {
        return new AclEntry(
                acl.entry().principal(),
                acl.entry().host(),
                acl.entry().operation(),
                acl.entry().permissionType(),
                acl.pattern().resourceType(),
                acl.pattern().name(),
                acl.pattern().patternType());
    }

    /// Kafka's enums also have values for filters, with which a deletion would match other ACLs.
    private static AclBinding binding(AclEntry acl) {
        requireSpecific(acl.operation(), acl.permission(), acl.resourceType(), acl.patternType());
        return new AclBinding(
                new ResourcePattern(acl.resourceType(), acl.resourceName(), acl.patternType()),
                new AccessControlEntry(
                        acl.principal(), acl.host(), acl.operation(), acl.permission()));
    }

    private static void requireSpecific(Enum<?>... values) {
        for (var value : values) {
            if (Set.of("ANY", "MATCH", "UNKNOWN").contains(value.name())) {
                throw ApiException.invalid(
                        "'%s' is not valid in an ACL.".formatted(JsonType.nameOf(value)));
            }
        }
    }

    private static void create(ApiCall call, AclEntry acl) {
        var binding = binding(acl);
        ApiException.rejectInvalid(NameSpelling.aclProblem(binding));
        var create =
                new CreateAclsRequestData()
                        .setCreations(List.of(CreateAclsRequest.aclCreation(binding)));
        var result = call.send(create, VERSION, CreateAclsResponseData.class).results().getFirst();
        ApiException.check(result.errorCode(), result.errorMessage());
    }

    private static void delete(ApiCall call, AclEntry acl) {
        if (!deleteAll(call, binding(acl).toFilter())) {
            throw ApiException.of(Errors.RESOURCE_NOT_FOUND, "There is no such ACL.");
        }
    }

    /// Returns true if an ACL has matched.
    static boolean deleteAll(ApiCall call, AclBindingFilter acls) {
        var filter = DeleteAclsRequest.deleteAclsFilter(acls);
        var delete = new DeleteAclsRequestData().setFilters(List.of(filter));
        var result =
                call.send(delete, VERSION, DeleteAclsResponseData.class).filterResults().getFirst();
        ApiException.check(result.errorCode(), result.errorMessage());
        result.matchingAcls()
                .forEach(match -> ApiException.check(match.errorCode(), match.errorMessage()));
        return !result.matchingAcls().isEmpty();
    }

    private AclDecision explain(ExplainAclRequest request) {
        requireSpecific(request.operation(), request.resourceType());
        var resource =
                request.resourceType() == ResourceType.CLUSTER
                        ? Resource.CLUSTER
                        : new Resource(request.resourceType(), request.resourceName());
        var host = Objects.requireNonNullElse(request.host(), "*");
        var result =
                explainer.apply(
                        new AuthorizationRequest(
                                request.principal(), host, request.operation(), resource));
        return switch (result) {
            case AuthorizationResult.Allowed(var acl) ->
                    new AclDecision(true, "an ACL allows the operation", entry(acl));
            case AuthorizationResult.Denied(var acl) ->
                    new AclDecision(
                            false,
                            "an ACL denies the operation, which takes precedence over allow ACLs",
                            entry(acl));
            case AuthorizationResult.SuperUser _ ->
                    new AclDecision(
                            true,
                            "the principal is an admin user or is listed in super.users",
                            null);
            case AuthorizationResult.NoAcls(var isAllowed) when isAllowed ->
                    new AclDecision(
                            true,
                            "the resource has no ACLs, and allow.everyone.if.no.acl.found=true",
                            null);
            default -> new AclDecision(result.isAllowed(), result.reason(), null);
        };
    }

    private static Page<Denial> denials(ApiCall call, PageQuery query) {
        var reports = call.queryAll(NodeQueries.DENIALS);
        return Pages.of(
                Denial.class,
                reports.concat(DenialsReport::denials),
                query,
                Comparator.comparingLong(Denial::lastAtMs).reversed(),
                reports.unavailable());
    }
}
