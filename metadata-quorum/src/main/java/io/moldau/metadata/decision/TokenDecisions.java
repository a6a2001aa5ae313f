package io.moldau.metadata.decision;

import static io.moldau.metadata.decision.Decision.done;
import static io.moldau.metadata.decision.Decision.rejected;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.MetadataCommand.IssueToken;
import io.moldau.metadata.MetadataCommand.RemoveExpiredTokens;
import io.moldau.metadata.MetadataCommand.SetTokenExpiry;
import org.apache.kafka.common.protocol.Errors;

/// Applies the commands that create, renew and expire delegation tokens. The node that receives the
/// request authorizes it before it submits the command.
final class TokenDecisions {
    private TokenDecisions() {}

    static Decision issue(IssueToken command, ClusterImage image) {
        return done(new ImageEdit(image).put(command.token()).build());
    }

    static Decision setExpiry(SetTokenExpiry command, ClusterImage image) {
        var token = image.tokens().get(command.tokenId());
        if (token == null) {
            return rejected(
                    image,
                    Errors.DELEGATION_TOKEN_NOT_FOUND,
                    "The delegation token does not exist.");
        }
        var edit = new ImageEdit(image);
        return done(
                (command.expiryTimestampMs() == null
                                ? edit.removeToken(token.id())
                                : edit.put(token.expiringAt(command.expiryTimestampMs())))
                        .build());
    }

    static Decision removeExpired(RemoveExpiredTokens command, ClusterImage image) {
        var edit = new ImageEdit(image);
        boolean anyRemoved = false;
        for (var token : image.tokens().values()) {
            if (token.hasExpired(command.expiredBeforeMs())) {
                edit.removeToken(token.id());
                anyRemoved = true;
            }
        }
        return done(anyRemoved ? edit.build() : image);
    }
}
