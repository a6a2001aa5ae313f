package io.moldau.metadata.codec;

import io.moldau.metadata.MetadataCommand.SetTokenExpiry;
import io.moldau.metadata.TokenImage;
import io.moldau.proto.metadata.DelegationToken;
import io.moldau.proto.metadata.DelegationToken.Principal;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/// Converts delegation tokens to and from their protobuf messages.
final class TokenCodec {
    private TokenCodec() {}

    static DelegationToken encode(TokenImage token) {
        var proto =
                DelegationToken.newBuilder()
                        .setId(token.id())
                        .setOwner(encode(token.owner()))
                        .setRequester(encode(token.requester()))
                        .setIssueTimestampMs(token.issueTimestampMs())
                        .setMaxTimestampMs(token.maxTimestampMs())
                        .setExpiryTimestampMs(token.expiryTimestampMs());
        token.renewers().forEach(renewer -> proto.addRenewers(encode(renewer)));
        return proto.build();
    }

    static TokenImage decode(DelegationToken proto) {
        return new TokenImage(
                proto.getId(),
                decode(proto.getOwner()),
                decode(proto.getRequester()),
                proto.getRenewersList().stream().map(TokenCodec::decode).toList(),
                proto.getIssueTimestampMs(),
                proto.getMaxTimestampMs(),
                proto.getExpiryTimestampMs());
    }

    static io.moldau.proto.metadata.SetTokenExpiry encode(SetTokenExpiry command) {
        var proto =
                io.moldau.proto.metadata.SetTokenExpiry.newBuilder().setTokenId(command.tokenId());
        ProtoValues.setIfPresent(command.expiryTimestampMs(), proto::setExpiryTimestampMs);
        return proto.build();
    }

    static SetTokenExpiry decode(io.moldau.proto.metadata.SetTokenExpiry proto) {
        return new SetTokenExpiry(
                proto.getTokenId(),
                proto.hasExpiryTimestampMs() ? proto.getExpiryTimestampMs() : null);
    }

    private static Principal encode(KafkaPrincipal principal) {
        return Principal.newBuilder()
                .setType(principal.getPrincipalType())
                .setName(principal.getName())
                .build();
    }

    private static KafkaPrincipal decode(Principal proto) {
        return new KafkaPrincipal(proto.getType(), proto.getName());
    }
}
