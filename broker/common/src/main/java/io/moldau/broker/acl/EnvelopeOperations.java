package io.moldau.broker.acl;

import com.google.protobuf.MessageLite;
import io.moldau.proto.backup.BackupCall;
import io.moldau.proto.balancer.BalancerRequest;
import io.moldau.proto.link.LinkRequest;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.NullMarked;

/// The operation on the cluster that the request in an Envelope needs. The node enforces it, and
/// the commands name it when it is missing.
@NullMarked
public final class EnvelopeOperations {
    private EnvelopeOperations() {}

    /// A link creates ACLs, which requires `ALTER`, so every change needs that operation. The other
    /// cluster of a pair reads all state, like a node.
    public static AclOperation of(MessageLite request) {
        if (request instanceof LinkRequest link && link.hasPeer()) {
            return AclOperation.CLUSTER_ACTION;
        }
        return isRead(request) ? AclOperation.DESCRIBE : AclOperation.ALTER;
    }

    public static boolean isRead(MessageLite request) {
        return switch (request) {
            case BackupCall call ->
                    call.hasListAfter()
                            || call.hasDescribe()
                            || call.hasFindManifest()
                            || call.getStore().hasDescribe()
                            || call.getStore().hasListStrays();
            case BalancerRequest balancer ->
                    balancer.hasDescribe() || balancer.hasDescribeImpairments();
            case LinkRequest link -> link.hasDescribe();
            default -> false;
        };
    }
}
