package io.moldau.metadata;

import static io.moldau.metadata.Decision.done;
import static io.moldau.metadata.Decision.refused;

import io.moldau.metadata.MetadataCommand.ForgetTokens;
import io.moldau.metadata.MetadataCommand.IssueToken;
import io.moldau.metadata.MetadataCommand.SetTokenExpiry;
import org.apache.kafka.common.protocol.Errors;

/// Applies the commands that create, renew and expire delegation tokens. The node that receives the
/// request authorizes it before it submits the command.
final class TokenDecisions {
    private TokenDecisions() {}

    static Decision issue(IssueToken command, ClusterImage image) {
        return done(new ImageEdit(image).put(command.token()).done());
    }

    static Decision setExpiry(SetTokenExpiry command, ClusterImage image) {
        var token = image.tokens().get(command.tokenId());
        if (token == null) {
            return refused(
                    image, Errors.DELEGATION_TOKEN_NOT_FOUND, "The delegation token does not exist.");
        }
        var edit = new ImageEdit(image);
        return done(
                (command.expiryTimestampMs() == null
                                ? edit.removeToken(token.id())
                                : edit.put(token.expiringAt(command.expiryTimestampMs())))
                        .done());
    }

    static Decision forget(ForgetTokens command, ClusterImage image) {
        var edit = new ImageEdit(image);
        boolean isAnyGone = false;
        for (var token : image.tokens().values()) {
            if (token.hasExpired(command.expiredBeforeMs())) {
                edit.removeToken(token.id());
                isAnyGone = true;
            }
        }
        return done(isAnyGone ? edit.done() : image);
    }
}
