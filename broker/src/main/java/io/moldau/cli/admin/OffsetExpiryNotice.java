package io.moldau.cli.admin;

import io.moldau.cli.common.AdminEndpointClient;
import io.moldau.cli.common.CliException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;

/// The committed offsets of a group that will expire soon, as reported by the admin endpoint of its
/// coordinator.
///
/// @param offsets the number of expiring offsets
/// @param expiresInMs the time until the first of them expires
record OffsetExpiryNotice(long offsets, long expiresInMs) {
    private static final List<String> NUMERIC_FIELDS = List.of("node", "offsets", "leftMs");

    /// Returns empty if no offsets expire soon or the admin endpoint is unreachable.
    static Optional<OffsetExpiryNotice> of(Admin admin, ConsumerGroupDescription group)
            throws Exception {
        try {
            var lines = AdminEndpointClient.getLines(admin, group.coordinator(), "/expiring");
            return TabSeparatedParser.rows(lines, NUMERIC_FIELDS).stream()
                    .filter(row -> group.groupId().equals(row.get("group")))
                    .findFirst()
                    .map(OffsetExpiryNotice::of);
        } catch (CliException unreachable) {
            return Optional.empty();
        }
    }

    private static OffsetExpiryNotice of(Map<String, Object> row) {
        return new OffsetExpiryNotice((Long) row.get("offsets"), (Long) row.get("leftMs"));
    }

    String message() {
        long minutes = TimeUnit.MILLISECONDS.toMinutes(expiresInMs);
        var remaining =
                minutes < 120 ? minutes + " minutes" : TimeUnit.MINUTES.toHours(minutes) + " hours";
        return "%s of its offsets %s in %s unless a member resumes consuming."
                .formatted(offsets, offsets == 1 ? "expires" : "expire", remaining);
    }
}
