package io.moldau.broker.link.sync;

import io.moldau.broker.acl.AclEvaluator;
import io.moldau.broker.acl.AuthorizationRequest;
import io.moldau.broker.acl.HostPattern;
import io.moldau.broker.acl.Resource;
import io.moldau.broker.link.common.TopicAcls;
import io.moldau.metadata.Acls;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.NullMarked;

/// What protects a link's copies from the Allow ACLs that the source has revoked, but that the link
/// has not created and so must not delete.
///
/// @param denials the Deny ACLs that take away no more than the source has
/// @param exposed the copies for which there is no such ACL, each with the reason to stop copying
@NullMarked
record RevokedAccess(Set<AclBinding> denials, Map<String, String> exposed) {
    /// @param source the ACLs that the source still has
    /// @param local those of this cluster
    static RevokedAccess of(
            Collection<AclBinding> revoked,
            Collection<String> copies,
            Set<AclBinding> source,
            Acls local,
            boolean allowsIfNoAcl) {
        var access = new RevokedAccess(new HashSet<>(), new TreeMap<>());
        var reads = revoked.stream().filter(RevokedAccess::allowsRead).toList();
        if (reads.isEmpty()) {
            return access;
        }
        var there = new AclEvaluator(Acls.EMPTY.plusAll(source), allowsIfNoAcl);
        var here = new AclEvaluator(local.plusAll(source), allowsIfNoAcl);
        var hosts = source.stream().map(acl -> acl.entry().host()).distinct().toList();
        for (var acl : reads) {
            var principal = acl.entry().principal();
            var range = acl.entry().host();
            var inRange = hosts.stream().filter(host -> HostPattern.matches(range, host)).toList();
            for (var topic : copies) {
                if (!matches(acl, topic) || allows(there, principal, range, topic)) {
                    continue;
                }
                if (!principal.equals(TopicAcls.EVERYONE)
                        && inRange.stream()
                                .noneMatch(host -> allows(there, principal, host, topic))) {
                    access.denials.add(denial(principal, range, topic));
                } else if (allows(here, principal, range, topic)) {
                    access.exposed.put(
                            topic,
                            "%s could still read the copy, because this cluster has an ACL that the source has revoked; remove %s here"
                                    .formatted(principal, TopicAcls.describe(acl)));
                }
            }
        }
        return access;
    }

    private static boolean allowsRead(AclBinding acl) {
        var operation = acl.entry().operation();
        return acl.pattern().resourceType() == ResourceType.TOPIC
                && (operation == AclOperation.READ || operation == AclOperation.ALL);
    }

    private static boolean matches(AclBinding acl, String topic) {
        return new ResourcePatternFilter(ResourceType.TOPIC, topic, PatternType.MATCH)
                .matches(acl.pattern());
    }

    private static boolean allows(AclEvaluator acls, String principal, String host, String topic) {
        return acls.evaluate(
                        new AuthorizationRequest(
                                principal, host, AclOperation.READ, Resource.topic(topic)))
                .isAllowed();
    }

    private static AclBinding denial(String principal, String host, String topic) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
                new AccessControlEntry(principal, host, AclOperation.READ, AclPermissionType.DENY));
    }
}
