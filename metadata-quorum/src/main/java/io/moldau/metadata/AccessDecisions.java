package io.moldau.metadata;

import static io.moldau.metadata.Decision.done;
import static io.moldau.metadata.Decision.refused;

import io.moldau.metadata.MetadataCommand.AddAccessRule;
import io.moldau.metadata.MetadataCommand.RemoveAccessRule;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// Applies the commands that create and delete ACLs.
final class AccessDecisions {
    /// The name of the only resource of type CLUSTER.
    private static final String CLUSTER = "kafka-cluster";

    private AccessDecisions() {}

    static Decision add(AddAccessRule command, ClusterImage image) {
        var rule = command.rule();
        var mistake = mistake(rule);
        if (mistake != null) {
            return refused(image, Errors.INVALID_REQUEST, mistake);
        }
        return image.accessRules().contains(rule)
                ? done(image)
                : done(new ImageEdit(image).put(rule).done());
    }

    static Decision remove(RemoveAccessRule command, ClusterImage image) {
        return image.accessRules().contains(command.rule())
                ? done(new ImageEdit(image).remove(command.rule()).done())
                : done(image);
    }

    /// Returns the reason why the ACL is invalid, or null if it is valid. An invalid ACL would
    /// match nothing, or more than it specifies.
    private static @Nullable String mistake(AclBinding rule) {
        var pattern = rule.pattern();
        if (rule.isUnknown() || !pattern.patternType().isSpecific()) {
            return "The ACL contains an unknown or unsupported element: %s.".formatted(rule);
        }
        if (pattern.name().isEmpty()) {
            return "The ACL's resource name must not be empty.";
        }
        if (pattern.resourceType() == ResourceType.CLUSTER && !isTheCluster(pattern)) {
            return "The only valid name for a CLUSTER resource is %s.".formatted(CLUSTER);
        }
        return rule.entry().principal().indexOf(':') < 0
                ? "A principal must have the form type:name, such as User:alice, but is '%s'."
                        .formatted(rule.entry().principal())
                : null;
    }

    private static boolean isTheCluster(ResourcePattern pattern) {
        return pattern.name().equals(CLUSTER)
                || pattern.name().equals(ResourcePattern.WILDCARD_RESOURCE);
    }
}
