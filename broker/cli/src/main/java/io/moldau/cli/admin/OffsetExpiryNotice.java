package io.moldau.cli.admin;

import io.moldau.cli.common.CliException;
import io.moldau.cli.endpoint.Diagnostics;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;

/// The committed offsets of a group that will expire soon, as reported by the admin endpoint of its
/// coordinator.
///
/// @param offsets the number of expiring offsets
/// @param expiresInMs the time until the first of them expires
record OffsetExpiryNotice(long offsets, long expiresInMs) {

    /// Returns empty if no offsets expire soon or the admin API is unreachable.
    static Optional<OffsetExpiryNotice> of(Diagnostics diagnostics, ConsumerGroupDescription group)
            throws Exception {
        try {
            return diagnostics
                    .offsetExpiry(group.groupId())
                    .map(expiry -> new OffsetExpiryNotice(expiry.offsets(), expiry.expiresInMs()));
        } catch (CliException unreachable) {
            return Optional.empty();
        }
    }

    String message() {
        long minutes = TimeUnit.MILLISECONDS.toMinutes(expiresInMs);
        var remaining =
                minutes < 120 ? minutes + " minutes" : TimeUnit.MINUTES.toHours(minutes) + " hours";
        return "%s of its offsets %s in %s unless a member resumes consuming."
                .formatted(offsets, offsets == 1 ? "expires" : "expire", remaining);
    }
}
