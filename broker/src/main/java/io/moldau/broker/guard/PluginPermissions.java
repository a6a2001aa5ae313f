package io.moldau.broker.guard;

import io.moldau.broker.access.Denials;
import io.moldau.broker.access.PluginAuthorizer;
import io.moldau.broker.access.Resource;
import io.moldau.broker.access.Verdict;
import io.moldau.broker.api.RequestContext;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.jspecify.annotations.Nullable;

/// The decisions of an authorizer plug-in for one request.
///
/// Its methods wait for the plug-in, so they run on a virtual thread, one call at a time. After the
/// first failure the rest of the request is denied without further calls, so that a request waits
/// for the time limit at most once.
final class PluginPermissions implements Permissions {
    /// The result for an unknown topic id, which has no name to pass to the plug-in.
    private static final Verdict NAMELESS = new Verdict.ByPlugin(false);

    private record Key(AclOperation operation, Resource resource) {}

    private final PluginAuthorizer authorizer;
    private final AuthorizableRequestContext context;
    private final Denials denials;
    private final Map<Key, Verdict> verdicts = new HashMap<>();
    private @Nullable Verdict failure;

    PluginPermissions(
            PluginAuthorizer authorizer, AuthorizableRequestContext context, Denials denials) {
        this.authorizer = authorizer;
        this.context = context;
        this.denials = denials;
    }

    @Override
    public boolean allow(RequestContext client, AclOperation operation, Resource resource) {
        var verdict = verdict(new Key(operation, resource), true);
        if (!verdict.isAllowed() && !resource.equals(Resource.NAMELESS_TOPIC)) {
            denials.add(
                    Permissions.question(client, operation, resource),
                    verdict,
                    client.apiKey(),
                    client.clientId());
        }
        return verdict.isAllowed();
    }

    @Override
    public boolean wouldAllow(RequestContext client, AclOperation operation, Resource resource) {
        return verdict(new Key(operation, resource), false).isAllowed();
    }

    @Override
    public boolean wouldAllowSome(
            RequestContext client, AclOperation operation, ResourceType type) {
        return failure == null
                && noteFailure(authorizer.authorizeByResourceType(context, operation, type).join())
                        .isAllowed();
    }

    @Override
    public <I> void prepare(
            AclOperation operation,
            Collection<I> parts,
            Function<I, @Nullable Resource> resource,
            boolean isRequested) {
        decide(
                parts.stream()
                        .map(resource)
                        .filter(Objects::nonNull)
                        .map(each -> new Key(operation, each))
                        .toList(),
                isRequested);
    }

    @Override
    public boolean hasFailed() {
        return failure != null;
    }

    private Verdict verdict(Key key, boolean isRequested) {
        if (!verdicts.containsKey(key)) {
            decide(List.of(key), isRequested);
        }
        return verdicts.get(key);
    }

    private void decide(List<Key> keys, boolean isRequested) {
        Map<Key, Integer> references = new LinkedHashMap<>();
        for (var key : keys) {
            if (key.resource().equals(Resource.NAMELESS_TOPIC)) {
                verdicts.put(key, NAMELESS);
            } else if (failure != null) {
                verdicts.putIfAbsent(key, failure);
            } else if (!verdicts.containsKey(key)) {
                references.merge(key, 1, Integer::sum);
            }
        }
        if (references.isEmpty()) {
            return;
        }
        var actions =
                references.entrySet().stream()
                        .map(entry -> action(entry.getKey(), entry.getValue(), isRequested))
                        .toList();
        var results = authorizer.authorize(context, actions).join().iterator();
        references.keySet().forEach(key -> verdicts.put(key, noteFailure(results.next())));
    }

    private static Action action(Key key, int references, boolean logIfDenied) {
        var pattern =
                new ResourcePattern(
                        key.resource().type(), key.resource().name(), PatternType.LITERAL);
        return new Action(key.operation(), pattern, references, true, logIfDenied);
    }

    private Verdict noteFailure(Verdict verdict) {
        if (verdict instanceof Verdict.PluginFailed) {
            failure = verdict;
        }
        return verdict;
    }
}
