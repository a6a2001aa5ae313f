package io.moldau.metadata.decision;

import static io.moldau.metadata.decision.Decision.done;
import static io.moldau.metadata.decision.Decision.rejected;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.MetadataCommand.CreateAcl;
import io.moldau.metadata.MetadataCommand.DeleteAcl;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// Applies the commands that create and delete ACLs.
final class AclDecisions {
    /// The name of the only resource of type CLUSTER.
    private static final String CLUSTER_RESOURCE_NAME = "kafka-cluster";

    private AclDecisions() {}

    static Decision create(CreateAcl command, ClusterImage image) {
        var acl = command.acl();
        var error = validationError(acl);
        if (error != null) {
            return rejected(image, Errors.INVALID_REQUEST, error);
        }
        return image.acls().contains(acl)
                ? done(image)
                : done(new ImageEdit(image).put(acl).build());
    }

    static Decision delete(DeleteAcl command, ClusterImage image) {
        return image.acls().contains(command.acl())
                ? done(new ImageEdit(image).remove(command.acl()).build())
                : done(image);
    }

    /// Returns the reason why the ACL is invalid, or null if it is valid. An invalid ACL would
    /// match nothing, or more than it specifies.
    private static @Nullable String validationError(AclBinding acl) {
        var pattern = acl.pattern();
        if (acl.isUnknown() || !pattern.patternType().isSpecific()) {
            return "The ACL contains an unknown or unsupported element: %s.".formatted(acl);
        }
        if (pattern.name().isEmpty()) {
            return "The ACL's resource name must not be empty.";
        }
        if (pattern.resourceType() == ResourceType.CLUSTER && !hasValidClusterName(pattern)) {
            return "The only valid name for a CLUSTER resource is %s."
                    .formatted(CLUSTER_RESOURCE_NAME);
        }
        return acl.entry().principal().indexOf(':') < 0
                ? "A principal must have the form type:name, such as User:alice, but is '%s'."
                        .formatted(acl.entry().principal())
                : null;
    }

    private static boolean hasValidClusterName(ResourcePattern pattern) {
        return pattern.name().equals(CLUSTER_RESOURCE_NAME)
                || pattern.name().equals(ResourcePattern.WILDCARD_RESOURCE);
    }
}
