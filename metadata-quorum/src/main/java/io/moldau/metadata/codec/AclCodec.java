package io.moldau.metadata.codec;

import io.moldau.proto.metadata.Acl;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/// Converts ACLs to and from their protobuf messages.
final class AclCodec {
    private AclCodec() {}

    static Acl encode(AclBinding acl) {
        return Acl.newBuilder()
                .setResourceType(acl.pattern().resourceType().code())
                .setResourceName(acl.pattern().name())
                .setPatternType(acl.pattern().patternType().code())
                .setPrincipal(acl.entry().principal())
                .setHost(acl.entry().host())
                .setOperation(acl.entry().operation().code())
                .setPermission(acl.entry().permissionType().code())
                .build();
    }

    static AclBinding decode(Acl proto) {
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
