package io.moldau.broker.acl;

import io.moldau.metadata.Acls;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/// Evaluates a [AuthorizationRequest] against a set of ACLs. A DENY ACL takes precedence over all
/// ALLOW ACLs.
///
/// Only the patterns that can match the resource name are looked up: the literal name, the wildcard
/// `*`, and each prefix of the name.
public final class AclEvaluator {
    private static final String WILDCARD = ResourcePattern.WILDCARD_RESOURCE;
    private static final String WILDCARD_PRINCIPAL = "User:*";

    private final Acls acls;
    private final boolean allowIfNoAclFound;

    /// @param allowIfNoAclFound whether access to a resource without ACLs is allowed
    public AclEvaluator(Acls acls, boolean allowIfNoAclFound) {
        this.acls = acls;
        this.allowIfNoAclFound = allowIfNoAclFound;
    }

    public AuthorizationResult evaluate(AuthorizationRequest request) {
        boolean hasAcls = false;
        AclBinding allowAcl = null;
        for (var pattern : patterns(request.resource())) {
            for (var entry : acls.entriesFor(pattern)) {
                hasAcls = true;
                if (!matchesClient(entry, request)) {
                    continue;
                }
                if (denies(entry, request.operation())) {
                    return new AuthorizationResult.Denied(new AclBinding(pattern, entry));
                }
                if (allowAcl == null && allows(entry, request.operation())) {
                    allowAcl = new AclBinding(pattern, entry);
                }
            }
        }
        if (allowAcl != null) {
            return new AuthorizationResult.Allowed(allowAcl);
        }
        return hasAcls
                ? new AuthorizationResult.NoMatchingAllow()
                : new AuthorizationResult.NoAcls(
                        allowIfNoAclFound && !request.resource().equals(Resource.UNRESOLVED_TOPIC));
    }

    /// Returns the patterns whose entries [#evaluate] considers for the resource.
    public List<ResourcePattern> patternsWithAcls(Resource resource) {
        return patterns(resource).stream()
                .filter(each -> !acls.entriesFor(each).isEmpty())
                .toList();
    }

    /// Returns all patterns that match the resource, the most specific first.
    private static List<ResourcePattern> patterns(Resource resource) {
        var type = resource.type();
        var name = resource.name();
        var patterns = new ArrayList<ResourcePattern>(name.length() + 2);
        patterns.add(new ResourcePattern(type, name, PatternType.LITERAL));
        for (int length = name.length(); length > 0; length--) {
            patterns.add(
                    new ResourcePattern(type, name.substring(0, length), PatternType.PREFIXED));
        }
        patterns.add(wildcardPattern(type));
        return patterns;
    }

    private static ResourcePattern wildcardPattern(ResourceType type) {
        return new ResourcePattern(type, WILDCARD, PatternType.LITERAL);
    }

    private static boolean matchesClient(AccessControlEntry entry, AuthorizationRequest request) {
        return (entry.principal().equals(request.principal())
                        || entry.principal().equals(WILDCARD_PRINCIPAL))
                && HostPattern.matches(entry.host(), request.host());
    }

    private static boolean denies(AccessControlEntry entry, AclOperation operation) {
        return entry.permissionType() == AclPermissionType.DENY
                && (entry.operation() == operation || entry.operation() == AclOperation.ALL);
    }

    /// READ, WRITE, DELETE and ALTER imply DESCRIBE, and ALTER_CONFIGS implies DESCRIBE_CONFIGS.
    private static boolean allows(AccessControlEntry entry, AclOperation operation) {
        if (entry.permissionType() != AclPermissionType.ALLOW) {
            return false;
        }
        return switch (entry.operation()) {
            case ALL -> true;
            case READ, WRITE, DELETE, ALTER ->
                    entry.operation() == operation || operation == AclOperation.DESCRIBE;
            case ALTER_CONFIGS ->
                    entry.operation() == operation || operation == AclOperation.DESCRIBE_CONFIGS;
            default -> entry.operation() == operation;
        };
    }

    /// Returns true if the operation is allowed on at least one possible resource of the requested
    /// type. Scans all ACLs.
    public boolean allowsAnyResource(AuthorizationRequest request) {
        if (allowIfNoAclFound
                && acls.entriesFor(wildcardPattern(request.resource().type())).isEmpty()) {
            return true; // Some resource name always has no ACL.
        }
        Set<String> deniedNames = new HashSet<>();
        Set<String> deniedPrefixes = new HashSet<>();
        List<ResourcePattern> allowed = new ArrayList<>();
        acls.forEach(acl -> {
            var pattern = acl.pattern();
            if (pattern.resourceType() == request.resource().type()
                    && matchesClient(acl.entry(), request)) {
                if (denies(acl.entry(), request.operation())) {
                    (isPrefix(pattern) ? deniedPrefixes : deniedNames).add(pattern.name());
                } else if (allows(acl.entry(), request.operation())) {
                    allowed.add(pattern);
                }
            }
        });
        if (deniedNames.contains(WILDCARD)) {
            return false;
        }
        return allowed.stream()
                .anyMatch(pattern ->
                        isWildcard(pattern)
                                || (!startsWithAny(pattern.name(), deniedPrefixes)
                                        && (isPrefix(pattern)
                                                || !deniedNames.contains(pattern.name()))));
    }

    private static boolean isPrefix(ResourcePattern pattern) {
        return pattern.patternType() == PatternType.PREFIXED;
    }

    private static boolean isWildcard(ResourcePattern pattern) {
        return !isPrefix(pattern) && pattern.name().equals(WILDCARD);
    }

    private static boolean startsWithAny(String name, Set<String> prefixes) {
        for (int length = name.length(); length > 0; length--) {
            if (prefixes.contains(name.substring(0, length))) {
                return true;
            }
        }
        return false;
    }
}
