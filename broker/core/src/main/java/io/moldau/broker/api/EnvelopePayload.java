package io.moldau.broker.api;

import static org.apache.kafka.common.acl.AclOperation.ALTER;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.moldau.broker.acl.EnvelopeOperations;
import io.moldau.proto.admin.PageRequest;
import io.moldau.proto.backup.BackupCall;
import io.moldau.proto.balancer.BalancerRequest;
import io.moldau.proto.link.LinkRequest;
import java.nio.ByteBuffer;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.jspecify.annotations.Nullable;

/// The request in an Envelope. Authorization and dispatch both use [#of], so they agree on its
/// type.
///
/// The types have disjoint field numbers, which identify them on the wire. A payload of an unknown
/// type is a `LinkRequest` without a kind, whose response tells the client to upgrade the node.
///
/// @param request null if the payload is malformed
/// @param operation the permission that it requires on the cluster; null if its service authorizes
///   it
public record EnvelopePayload(@Nullable MessageLite request, @Nullable AclOperation operation) {
    /// The limit of the admin endpoint for the headers of a request.
    private static final int TARGET_BYTES_MAX = 16_384;

    /// More than the admin API accepts, so that it can explain the rejection of a large body.
    private static final int PAGE_REQUEST_BYTES_MAX = 4 << 20;

    /// If the payload has fields of several types, only those of the first type below are used.
    public static EnvelopePayload of(EnvelopeRequestData envelope) {
        var bytes = envelope.requestData();
        var page =
                bytes.remaining() > PAGE_REQUEST_BYTES_MAX
                        ? null
                        : parse(PageRequest.parser(), bytes);
        if (page != null
                && !page.getTarget().isEmpty()
                && page.getTargetBytes().size() <= TARGET_BYTES_MAX) {
            return new EnvelopePayload(page, null);
        }
        var backup = parse(BackupCall.parser(), bytes);
        if (backup != null && backup.getKindCase() != BackupCall.KindCase.KIND_NOT_SET) {
            return of(backup);
        }
        var balancer = parse(BalancerRequest.parser(), bytes);
        if (balancer == null) {
            return new EnvelopePayload(null, ALTER);
        }
        if (balancer.getKindCase() != BalancerRequest.KindCase.KIND_NOT_SET) {
            return of(balancer);
        }
        var link = parse(LinkRequest.parser(), bytes);
        return link == null ? new EnvelopePayload(null, ALTER) : of(link);
    }

    private static EnvelopePayload of(MessageLite request) {
        return new EnvelopePayload(request, EnvelopeOperations.of(request));
    }

    private static <T> @Nullable T parse(Parser<T> parser, ByteBuffer bytes) {
        try {
            return parser.parseFrom(bytes.duplicate());
        } catch (InvalidProtocolBufferException _) {
            return null;
        }
    }
}
