package io.moldau.broker.admin.resource;

import static java.util.Map.entry;
import static org.apache.kafka.common.acl.AclOperation.ALTER;
import static org.apache.kafka.common.acl.AclOperation.CREATE;
import static org.apache.kafka.common.acl.AclOperation.DELETE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;
import static org.apache.kafka.common.resource.ResourceType.CLUSTER;
import static org.apache.kafka.common.resource.ResourceType.GROUP;
import static org.apache.kafka.common.resource.ResourceType.TOPIC;

import io.moldau.broker.acl.Resource;
import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.model.SessionModel.PermissionsRequest;
import io.moldau.broker.admin.model.SessionModel.PermittedRoutes;
import io.moldau.broker.admin.records.StoredProgress;
import io.moldau.broker.admin.route.ApiRoute;
import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.broker.admin.route.Permission;
import io.moldau.broker.deadletter.DeadLetter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Asks the authorizer which routes a user may call, so that the console offers only those. It
/// records no denial, and grants nothing: each request is still authorized.
@NullMarked
final class PermissionResource {
    /// What a handler authorizes in addition to the permission in the route table.
    private static final Map<ApiRoute<?, ?>, Predicate<PermissionResource>> HANDLER_CHECKS =
            Map.ofEntries(
                    entry(ApiRoutes.PAUSE_BALANCER, user -> user.may(ALTER, CLUSTER)),
                    entry(ApiRoutes.CREATE_TOPIC, PermissionResource::mayCreateTopic),
                    entry(ApiRoutes.RESTORE_TOPIC, PermissionResource::mayCreateTopic),
                    entry(ApiRoutes.DELETE_TOPIC, user -> user.may(DELETE, TOPIC)),
                    entry(ApiRoutes.PURGE_TOPIC, user -> user.may(DELETE, TOPIC)),
                    entry(ApiRoutes.RESEND, user -> user.may(WRITE, TOPIC, null)),
                    entry(ApiRoutes.RESET_OFFSETS, user -> user.may(READ, TOPIC)),
                    entry(ApiRoutes.DEAD_LETTERS, user -> user.mayUseDeadLetters(DESCRIBE)),
                    entry(ApiRoutes.REDRIVE, PermissionResource::mayRedrive),
                    entry(ApiRoutes.SUBJECT, user -> user.may(DESCRIBE, TOPIC)),
                    entry(ApiRoutes.REGISTRY_READ, user -> user.may(DESCRIBE, TOPIC)),
                    entry(ApiRoutes.REGISTRY_REQUEST, user -> user.may(WRITE, TOPIC)));

    private final ApiCall call;
    private final PermissionsRequest request;
    private final Map<Check, Boolean> decisions = new HashMap<>();

    /// @param name null for any resource of the type
    private record Check(AclOperation operation, ResourceType type, @Nullable String name) {}

    private PermissionResource(ApiCall call, PermissionsRequest request) {
        this.call = call;
        this.request = request;
    }

    static PermittedRoutes list(ApiCall call, PermissionsRequest request) {
        var user = new PermissionResource(call, request);
        return new PermittedRoutes(
                ApiRoutes.all().stream().filter(user::mayCall).map(ApiRoute::toString).toList());
    }

    private boolean mayCall(ApiRoute<?, ?> route) {
        if (route.permission() instanceof Permission.Operation needed
                && !may(needed.operation(), needed.resourceType())) {
            return false;
        }
        return HANDLER_CHECKS.getOrDefault(route, _ -> true).test(this);
    }

    private boolean mayCreateTopic() {
        return may(CREATE, CLUSTER) || may(CREATE, TOPIC);
    }

    private boolean mayRedrive() {
        return may(DESCRIBE, GROUP) && mayUseDeadLetters(READ) && may(WRITE, TOPIC, null);
    }

    private boolean mayUseDeadLetters(AclOperation onProgress) {
        var group = request.group();
        var topic = group == null ? null : StoredProgress.deadLetterTopic(call, group);
        return group == null
                || topic == null
                || (may(READ, TOPIC, topic)
                        && may(onProgress, GROUP, DeadLetter.progressGroup(group)));
    }

    /// Decides for the resource that the request names.
    private boolean may(AclOperation operation, ResourceType type) {
        var name =
                switch (type) {
                    case CLUSTER -> Resource.CLUSTER.name();
                    case TOPIC -> request.topic();
                    case GROUP -> request.group();
                    case TRANSACTIONAL_ID -> request.transactionalId();
                    case DELEGATION_TOKEN, USER, ANY, UNKNOWN -> null;
                };
        return may(operation, type, name);
    }

    private boolean may(AclOperation operation, ResourceType type, @Nullable String name) {
        return decisions.computeIfAbsent(
                new Check(operation, type, name),
                _ ->
                        name == null
                                ? call.permitsAny(operation, type)
                                : !call.permitted(operation, type, List.of(name)).isEmpty());
    }
}
