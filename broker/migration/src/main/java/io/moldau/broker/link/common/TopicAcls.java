package io.moldau.broker.link.common;

import java.util.Collection;
import java.util.HashSet;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/// Finds the ACLs on which the clients of some topics may depend: those that match one of the
/// topics, and the ACLs for other resource types of the principals that may use one.
public final class TopicAcls {
    public static final String EVERYONE = "User:*";

    private final NavigableSet<String> topics;
    private final Set<String> principals = new HashSet<>();

    /// @param acls the ACLs of both clusters
    public TopicAcls(Collection<String> topics, Collection<AclBinding> acls) {
        this.topics = new TreeSet<>(topics);
        for (var acl : acls) {
            if (acl.pattern().resourceType() == ResourceType.TOPIC
                    && acl.entry().permissionType() == AclPermissionType.ALLOW
                    && contains(acl)) {
                principals.add(acl.entry().principal());
            }
        }
    }

    public boolean contains(AclBinding acl) {
        var pattern = acl.pattern();
        if (pattern.resourceType() != ResourceType.TOPIC) {
            var principal = acl.entry().principal();
            return principals.contains(principal)
                    || principals.contains(EVERYONE)
                    || (principal.equals(EVERYONE) && !topics.isEmpty());
        }
        if (pattern.patternType() == PatternType.PREFIXED) {
            var first = topics.ceiling(pattern.name());
            return first != null && first.startsWith(pattern.name());
        }
        return isForOneTopic(acl) ? topics.contains(pattern.name()) : !topics.isEmpty();
    }

    /// Returns true for a permission on the cluster that can affect any topic.
    public static boolean isAdministrative(AclBinding acl) {
        return acl.pattern().resourceType() == ResourceType.CLUSTER
                && acl.entry().operation() != AclOperation.IDEMPOTENT_WRITE;
    }

    public static boolean isForOneTopic(AclBinding acl) {
        var pattern = acl.pattern();
        return pattern.resourceType() == ResourceType.TOPIC
                && pattern.patternType() == PatternType.LITERAL
                && !pattern.name().equals(ResourcePattern.WILDCARD_RESOURCE);
    }

    public static String describe(AclBinding acl) {
        var entry = acl.entry();
        var pattern = acl.pattern();
        return "%s %s for %s from %s on %s %s %s"
                .formatted(
                        entry.permissionType(),
                        entry.operation(),
                        entry.principal(),
                        entry.host(),
                        pattern.patternType(),
                        pattern.resourceType(),
                        pattern.name());
    }
}
