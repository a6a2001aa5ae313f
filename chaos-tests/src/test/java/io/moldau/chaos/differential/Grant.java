package io.moldau.chaos.differential;

import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;

/// An ACL for the client whose permissions are compared.
record Grant(AclOperation operation, ResourceType type, String name, AclPermissionType permission) {

    static Grant topic(AclOperation operation, String name) {
        return new Grant(operation, ResourceType.TOPIC, name, AclPermissionType.ALLOW);
    }

    static Grant group(AclOperation operation, String name) {
        return new Grant(operation, ResourceType.GROUP, name, AclPermissionType.ALLOW);
    }

    static Grant transactionalId(AclOperation operation, String name) {
        return new Grant(operation, ResourceType.TRANSACTIONAL_ID, name, AclPermissionType.ALLOW);
    }

    static Grant cluster(AclOperation operation) {
        return new Grant(operation, ResourceType.CLUSTER, "kafka-cluster", AclPermissionType.ALLOW);
    }

    Grant denied() {
        return new Grant(operation, type, name, AclPermissionType.DENY);
    }

    /// @param host the client's address, which identifies it because all clients have the same
    ///     principal
    AclCreation toHost(String host) {
        return new AclCreation()
                .setResourceType(type.code())
                .setResourceName(name)
                .setResourcePatternType(PatternType.LITERAL.code())
                .setPrincipal("User:ANONYMOUS")
                .setHost(host)
                .setOperation(operation.code())
                .setPermissionType(permission.code());
    }

    @Override
    public String toString() {
        return "%s%s on %s %s"
                .formatted(
                        permission == AclPermissionType.DENY ? "no " : "", operation, type, name);
    }
}
