package io.moldau.broker.access;

import io.moldau.broker.acl.AclEvaluator;
import io.moldau.broker.acl.AuthorizationRequest;
import io.moldau.broker.acl.AuthorizationResult;
import io.moldau.metadata.Acls;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Authorizes operations against the ACLs in the metadata, with the semantics of Kafka's
/// `StandardAuthorizer`. Results are cached until an ACL changes.
///
/// Thread-safe.
public final class BuiltInAuthorizer {
    /// Bounds the cache, because clients can request arbitrary resource names.
    private static final int CACHED_RESULTS_MAX = 20_000;

    private static final AuthorizationResult SUPER_USER = new AuthorizationResult.SuperUser();

    private final Supplier<Acls> acls;
    private final Predicate<String> superUsers;
    private final boolean allowIfNoAclFound;
    private volatile ResultCache cache;

    /// The cached results for one version of the ACLs.
    private record ResultCache(
            Acls acls, ConcurrentMap<AuthorizationRequest, AuthorizationResult> results) {
        ResultCache(Acls acls) {
            this(acls, new ConcurrentHashMap<>());
        }
    }

    /// @param acls supplies the current ACLs
    /// @param superUsers matches the principals that are authorized for every operation
    /// @param allowIfNoAclFound the value of `allow.everyone.if.no.acl.found`
    public BuiltInAuthorizer(
            Supplier<Acls> acls, Predicate<String> superUsers, boolean allowIfNoAclFound) {
        this.acls = acls;
        this.superUsers = superUsers;
        this.allowIfNoAclFound = allowIfNoAclFound;
        this.cache = new ResultCache(Acls.EMPTY);
    }

    public boolean allows(AuthorizationRequest request) {
        return authorize(request).isAllowed();
    }

    public AuthorizationResult authorize(AuthorizationRequest request) {
        if (superUsers.test(request.principal())) {
            return SUPER_USER;
        }
        var resultCache = currentCache();
        var cached = resultCache.results().get(request);
        if (cached != null) {
            return cached;
        }
        var result = new AclEvaluator(resultCache.acls(), allowIfNoAclFound).evaluate(request);
        resultCache.results().put(request, result);
        return result;
    }

    /// Returns true if the operation is allowed on at least one possible resource of the requested
    /// type. The resource name is ignored.
    public boolean allowsAnyResource(AuthorizationRequest request) {
        return superUsers.test(request.principal())
                || new AclEvaluator(currentCache().acls(), allowIfNoAclFound)
                        .allowsAnyResource(request);
    }

    @SuppressWarnings("ReferenceEquality") // Images share the parts that did not change.
    private ResultCache currentCache() {
        var currentAcls = acls.get();
        var cached = cache;
        if (cached.acls() != currentAcls || cached.results().size() >= CACHED_RESULTS_MAX) {
            cached = new ResultCache(currentAcls);
            cache = cached;
        }
        return cached;
    }
}
