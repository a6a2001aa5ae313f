package io.moldau.broker.api.authz;

import static io.moldau.broker.api.authz.AuthorizationChecks.cluster;
import static io.moldau.broker.api.authz.AuthorizationChecks.require;

import com.google.protobuf.InvalidProtocolBufferException;
import io.moldau.proto.balancer.BalancerRequest;
import io.moldau.proto.link.LinkRequest;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.apache.kafka.common.message.EnvelopeResponseData;

/// Describing links, the balancer or impairments requires `DESCRIBE` on the cluster. All other
/// Envelope requests require `ALTER`, like creating ACLs, which a link does.
final class LinkAuthorization {
    private LinkAuthorization() {}

    static AuthorizationCheck<EnvelopeRequestData, EnvelopeResponseData> check() {
        AuthorizationCheck<EnvelopeRequestData, EnvelopeResponseData> describe =
                require(AclOperation.DESCRIBE, cluster());
        AuthorizationCheck<EnvelopeRequestData, EnvelopeResponseData> alter =
                require(AclOperation.ALTER, cluster());
        return (context, request, next) ->
                (isDescribe(request) ? describe : alter).apply(context, request, next);
    }

    private static boolean isDescribe(EnvelopeRequestData request) {
        try {
            // As in the handler, a balancer request takes precedence in a payload that has both.
            var balancer = BalancerRequest.parseFrom(request.requestData().duplicate());
            return balancer.getKindCase() == BalancerRequest.KindCase.KIND_NOT_SET
                    ? LinkRequest.parseFrom(request.requestData().duplicate()).hasDescribe()
                    : balancer.hasDescribe() || balancer.hasDescribeImpairments();
        } catch (InvalidProtocolBufferException _) {
            return false;
        }
    }
}
