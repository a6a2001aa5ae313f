package io.moldau.broker.api.authz;

import io.moldau.broker.acl.Resource;
import io.moldau.broker.api.RequestContext;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// Authorizes one client's operations outside a request handler. The methods may wait for a
/// plug-in, so they must not run on an event loop. Not thread-safe.
public final class ClientPermissions {
    private final RequestContext client;
    private final @Nullable Permissions permissions;

    ClientPermissions(RequestContext client, @Nullable Permissions permissions) {
        this.client = client;
        this.permissions = permissions;
    }

    /// Returns the permissions on a node without an authorizer.
    public static ClientPermissions allowAll(RequestContext client) {
        return new ClientPermissions(client, null);
    }

    /// Returns true if the operation is allowed. A denial is recorded for the operator.
    public boolean authorize(AclOperation operation, Resource resource) {
        return permissions == null || permissions.authorize(client, operation, resource);
    }

    /// Returns true if the operation is allowed on any resource of the type.
    public boolean allowsAny(AclOperation operation, ResourceType type) {
        return permissions == null || permissions.authorizeByResourceType(client, operation, type);
    }

    /// Returns the names of the resources on which the operation is allowed.
    public Set<String> filter(AclOperation operation, ResourceType type, Collection<String> names) {
        var allowed = new HashSet<>(names);
        if (permissions != null) {
            permissions.prepare(operation, allowed, name -> new Resource(type, name), false);
            allowed.removeIf(name ->
                    !permissions.authorizeSilently(client, operation, new Resource(type, name)));
        }
        return allowed;
    }
}
