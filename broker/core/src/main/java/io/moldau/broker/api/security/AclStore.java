package io.moldau.broker.api.security;

import io.moldau.broker.api.RequestContext;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.server.authorizer.AclCreateResult;
import org.apache.kafka.server.authorizer.AclDeleteResult;

/// The backend of the ACL requests: the cluster metadata, or an authorizer plug-in.
public interface AclStore {
    /// Whether an authorizer is configured. Without one, ACL requests are rejected, as in Kafka.
    boolean isEnforced();

    CompletableFuture<List<AclBinding>> describe(AclBindingFilter filter);

    /// @return one result for each ACL, in order
    CompletableFuture<List<AclCreateResult>> create(RequestContext context, List<AclBinding> acls);

    /// @return one result for each filter, in order
    CompletableFuture<List<AclDeleteResult>> delete(
            RequestContext context, List<AclBindingFilter> filters);
}
