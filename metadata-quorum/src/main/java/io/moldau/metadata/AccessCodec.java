package io.moldau.metadata;

import io.moldau.proto.metadata.AccessRule;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/// Converts ACLs to and from their protobuf messages.
final class AccessCodec {
    private AccessCodec() {}

    static AccessRule encode(AclBinding rule) {
        return AccessRule.newBuilder()
                .setResourceType(rule.pattern().resourceType().code())
                .setResourceName(rule.pattern().name())
                .setPatternType(rule.pattern().patternType().code())
                .setPrincipal(rule.entry().principal())
                .setHost(rule.entry().host())
                .setOperation(rule.entry().operation().code())
                .setPermission(rule.entry().permissionType().code())
                .build();
    }

    static AclBinding decode(AccessRule proto) {
        return new AclBinding(
                new ResourcePattern(
                        ResourceType.fromCode((byte) proto.getResourceType()),
                        proto.getResourceName(),
                        PatternType.fromCode((byte) proto.getPatternType())),
                new AccessControlEntry(
                        proto.getPrincipal(),
                        proto.getHost(),
                        AclOperation.fromCode((byte) proto.getOperation()),
                        AclPermissionType.fromCode((byte) proto.getPermission())));
    }
}
