package io.moldau.broker.access;

import io.moldau.metadata.AccessRules;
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

/// Evaluates a [Question] against a set of ACLs. A DENY ACL takes precedence over all ALLOW ACLs.
///
/// Only the patterns that can match the resource name are looked up: the literal name, the wildcard
/// `*`, and each prefix of the name.
final class Judge {
    private static final String ANYTHING = ResourcePattern.WILDCARD_RESOURCE;
    private static final String EVERYONE = "User:*";

    private final AccessRules rules;
    private final boolean allowsEveryone;

    /// @param allowsEveryone whether access to a resource without ACLs is allowed
    Judge(AccessRules rules, boolean allowsEveryone) {
        this.rules = rules;
        this.allowsEveryone = allowsEveryone;
    }

    Verdict decide(Question question) {
        boolean any = false;
        AclBinding allowing = null;
        for (var pattern : patterns(question.resource())) {
            for (var entry : rules.of(pattern)) {
                any = true;
                if (!isAbout(entry, question)) {
                    continue;
                }
                if (denies(entry, question.operation())) {
                    return new Verdict.Denied(new AclBinding(pattern, entry));
                }
                if (allowing == null && allows(entry, question.operation())) {
                    allowing = new AclBinding(pattern, entry);
                }
            }
        }
        if (allowing != null) {
            return new Verdict.Allowed(allowing);
        }
        return any
                ? new Verdict.NothingAllows()
                : new Verdict.NoRules(
                        allowsEveryone
                                && !question.resource().name().isEmpty()
                                && !question.resource().equals(Resource.NAMELESS_TOPIC));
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
        patterns.add(everything(type));
        return patterns;
    }

    private static ResourcePattern everything(ResourceType type) {
        return new ResourcePattern(type, ANYTHING, PatternType.LITERAL);
    }

    private static boolean isAbout(AccessControlEntry entry, Question question) {
        return (entry.principal().equals(question.principal())
                        || entry.principal().equals(EVERYONE))
                && HostPattern.matches(entry.host(), question.host());
    }

    private static boolean denies(AccessControlEntry entry, AclOperation asked) {
        return entry.permissionType() == AclPermissionType.DENY
                && (entry.operation() == asked || entry.operation() == AclOperation.ALL);
    }

    /// READ, WRITE, DELETE and ALTER imply DESCRIBE, and ALTER_CONFIGS implies DESCRIBE_CONFIGS.
    private static boolean allows(AccessControlEntry entry, AclOperation asked) {
        if (entry.permissionType() != AclPermissionType.ALLOW) {
            return false;
        }
        return switch (entry.operation()) {
            case ALL -> true;
            case READ, WRITE, DELETE, ALTER ->
                    entry.operation() == asked || asked == AclOperation.DESCRIBE;
            case ALTER_CONFIGS ->
                    entry.operation() == asked || asked == AclOperation.DESCRIBE_CONFIGS;
            default -> entry.operation() == asked;
        };
    }

    /// Returns true if the operation is allowed on at least one possible resource of the requested
    /// type. Scans all ACLs.
    boolean allowsSome(Question question) {
        if (allowsEveryone && rules.of(everything(question.resource().type())).isEmpty()) {
            return true; // Some resource name always has no ACL.
        }
        Set<String> deniedNames = new HashSet<>();
        Set<String> deniedPrefixes = new HashSet<>();
        List<ResourcePattern> allowed = new ArrayList<>();
        rules.forEach(rule -> {
            var pattern = rule.pattern();
            if (pattern.resourceType() == question.resource().type()
                    && isAbout(rule.entry(), question)) {
                if (denies(rule.entry(), question.operation())) {
                    (isPrefix(pattern) ? deniedPrefixes : deniedNames).add(pattern.name());
                } else if (allows(rule.entry(), question.operation())) {
                    allowed.add(pattern);
                }
            }
        });
        if (deniedNames.contains(ANYTHING)) {
            return false;
        }
        return allowed.stream()
                .anyMatch(pattern ->
                        isEverything(pattern)
                                || (!beginsWithAny(pattern.name(), deniedPrefixes)
                                        && (isPrefix(pattern)
                                                || !deniedNames.contains(pattern.name()))));
    }

    private static boolean isPrefix(ResourcePattern pattern) {
        return pattern.patternType() == PatternType.PREFIXED;
    }

    private static boolean isEverything(ResourcePattern pattern) {
        return !isPrefix(pattern) && pattern.name().equals(ANYTHING);
    }

    private static boolean beginsWithAny(String name, Set<String> prefixes) {
        for (int length = name.length(); length > 0; length--) {
            if (prefixes.contains(name.substring(0, length))) {
                return true;
            }
        }
        return false;
    }
}
