package io.moldau.metadata;

import java.util.List;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/// A delegation token. Until it expires, a client that has its HMAC authenticates as the owner.
///
/// @param requester the principal that requested the token, usually the owner
/// @param renewers the principals other than the owner that may renew the token
/// @param maxTimestampMs the latest time to which the token can be renewed
/// @param expiryTimestampMs the current expiry time
public record TokenImage(
        String id,
        KafkaPrincipal owner,
        KafkaPrincipal requester,
        List<KafkaPrincipal> renewers,
        long issueTimestampMs,
        long maxTimestampMs,
        long expiryTimestampMs) {
    public TokenImage expiringAt(long timestampMs) {
        return new TokenImage(
                id, owner, requester, renewers, issueTimestampMs, maxTimestampMs, timestampMs);
    }

    public boolean hasExpired(long nowMs) {
        return expiryTimestampMs < nowMs;
    }

    /// Returns true if the principal is the owner, the requester or a renewer.
    public boolean isOwnerRequesterOrRenewer(KafkaPrincipal principal) {
        return isRenewableBy(principal) || requester.equals(principal);
    }

    /// Returns true if the principal may renew or expire the token.
    public boolean isRenewableBy(KafkaPrincipal principal) {
        return owner.equals(principal) || renewers.contains(principal);
    }
}
