package io.moldau.chaos.differential;

import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;

/// An ACL for the client whose permissions are compared.
record AclGrant(
        AclOperation operation, ResourceType type, String name, AclPermissionType permission) {

    static AclGrant topic(AclOperation operation, String name) {
        return new AclGrant(operation, ResourceType.TOPIC, name, AclPermissionType.ALLOW);
    }

    static AclGrant group(AclOperation operation, String name) {
        return new AclGrant(operation, ResourceType.GROUP, name, AclPermissionType.ALLOW);
    }

    static AclGrant transactionalId(AclOperation operation, String name) {
        return new AclGrant(
                operation, ResourceType.TRANSACTIONAL_ID, name, AclPermissionType.ALLOW);
    }

    static AclGrant cluster(AclOperation operation) {
        return new AclGrant(
                operation, ResourceType.CLUSTER, "kafka-cluster", AclPermissionType.ALLOW);
    }

    AclGrant denied() {
        return new AclGrant(operation, type, name, AclPermissionType.DENY);
    }

    /// @param host the client's address, which identifies it because all clients have the same
    ///   principal
    AclCreation forHost(String host) {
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
