package io.moldau.broker.access;

import io.moldau.broker.acl.AuthorizationResult;
import io.moldau.env.FailureCauses;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.authorizer.AclCreateResult;
import org.apache.kafka.server.authorizer.AclDeleteResult;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizerServerInfo;

/// An authorizer that `authorizer.class.name` names, called through its [PluginExecutor].
///
/// No decision is cached between requests: the plug-in may decide by data that the broker cannot
/// see. May be called by any thread, and never blocks.
public final class PluginAuthorizer {
    private static final AuthorizationResult ALLOWED = new AuthorizationResult.ByPlugin(true);
    private static final AuthorizationResult DENIED = new AuthorizationResult.ByPlugin(false);

    private final org.apache.kafka.server.authorizer.Authorizer plugin;
    private final PluginExecutor executor;
    private final Map<String, CompletableFuture<Void>> readyByListener = new ConcurrentHashMap<>();

    /// @param plugin already configured
    public PluginAuthorizer(
            org.apache.kafka.server.authorizer.Authorizer plugin, PluginExecutor executor) {
        this.plugin = plugin;
        this.executor = executor;
    }

    /// Starts the plug-in on the calling thread, which it may block.
    ///
    /// @return completes when all listeners are ready; fails as soon as one cannot become ready
    public CompletableFuture<Void> start(AuthorizerServerInfo server) {
        var stages = plugin.start(server);
        if (!server.endpoints().containsAll(stages.keySet())) {
            throw new IllegalStateException(
                    "start() returned an endpoint that this node does not have");
        }
        var all = new CompletableFuture<Void>();
        var listeners = new ArrayList<CompletableFuture<Void>>();
        for (var endpoint : server.endpoints()) {
            var ready = ready(endpoint.listener());
            listeners.add(ready);
            // As in Kafka, an endpoint without a future is ready.
            CompletionStage<Void> stage = stages.get(endpoint);
            Objects.requireNonNullElse(stage, CompletableFuture.<Void>completedFuture(null))
                    .whenComplete((_, failure) -> {
                        if (failure == null) {
                            ready.complete(null);
                        } else {
                            all.completeExceptionally(failure);
                        }
                    });
        }
        var _ =
                CompletableFuture.allOf(listeners.toArray(CompletableFuture[]::new))
                        .thenAccept(all::complete);
        return all;
    }

    private CompletableFuture<Void> ready(String listener) {
        return readyByListener.computeIfAbsent(listener, _ -> new CompletableFuture<>());
    }

    /// Whether the plug-in has declared that it can authorize the requests of a listener.
    public boolean isReady(String listener) {
        return ready(listener).isDone();
    }

    /// Returns one result for each action, in order. The future never fails: a plug-in failure
    /// denies every action.
    public CompletableFuture<List<AuthorizationResult>> authorize(
            AuthorizableRequestContext client, List<Action> actions) {
        return executor.call(() ->
                        requireSize(plugin.authorize(client, actions), actions.size()).stream()
                                .map(PluginAuthorizer::toResult)
                                .toList())
                .exceptionally(failure -> Collections.nCopies(actions.size(), failed(failure)));
    }

    /// Whether the client may perform the operation on any resource of the type. Never fails.
    public CompletableFuture<AuthorizationResult> authorizeByResourceType(
            AuthorizableRequestContext client, AclOperation operation, ResourceType type) {
        return executor.call(
                        () -> toResult(plugin.authorizeByResourceType(client, operation, type)))
                .exceptionally(PluginAuthorizer::failed);
    }

    private static AuthorizationResult toResult(
            org.apache.kafka.server.authorizer.AuthorizationResult result) {
        return result == org.apache.kafka.server.authorizer.AuthorizationResult.ALLOWED
                ? ALLOWED
                : DENIED;
    }

    private static AuthorizationResult failed(Throwable failure) {
        return new AuthorizationResult.PluginFailed(
                FailureCauses.unwrap(failure).getClass().getSimpleName());
    }

    public CompletableFuture<List<AclBinding>> acls(AclBindingFilter filter) {
        return executor.call(() -> {
            var acls = new ArrayList<AclBinding>();
            plugin.acls(filter).forEach(acls::add);
            return acls;
        });
    }

    public CompletableFuture<List<AclCreateResult>> createAcls(
            AuthorizableRequestContext client, List<AclBinding> acls) {
        return executor.callAsync(() -> allInOrder(plugin.createAcls(client, acls), acls.size()));
    }

    public CompletableFuture<List<AclDeleteResult>> deleteAcls(
            AuthorizableRequestContext client, List<AclBindingFilter> filters) {
        return executor.callAsync(
                () -> allInOrder(plugin.deleteAcls(client, filters), filters.size()));
    }

    private static <T> CompletableFuture<List<T>> allInOrder(
            List<? extends CompletionStage<T>> stages, int expected) {
        var futures =
                requireSize(stages, expected).stream()
                        .map(CompletionStage::toCompletableFuture)
                        .toList();
        return CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new))
                .thenApply(_ -> futures.stream().map(CompletableFuture::join).toList());
    }

    private static <T> List<T> requireSize(List<T> results, int expected) {
        if (results.size() != expected) {
            throw new IllegalStateException(
                    "the authorizer returned %s results, not %s"
                            .formatted(results.size(), expected));
        }
        return results;
    }
}
