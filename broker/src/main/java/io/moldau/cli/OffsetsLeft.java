package io.moldau.cli;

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
/// @param leftMs the time until the first of them expires
record OffsetsLeft(long offsets, long leftMs) {
    private static final List<String> NUMBERS = List.of("node", "offsets", "leftMs");

    /// Returns empty if no offsets expire soon or the admin endpoint is unreachable.
    static Optional<OffsetsLeft> of(Admin admin, ConsumerGroupDescription group) throws Exception {
        try {
            var lines = OperatorPorts.lines(admin, group.coordinator(), "/expiring");
            return TabbedPage.rows(lines, NUMBERS).stream()
                    .filter(row -> group.groupId().equals(row.get("group")))
                    .findFirst()
                    .map(OffsetsLeft::of);
        } catch (CliException cannotBeAsked) {
            return Optional.empty();
        }
    }

    private static OffsetsLeft of(Map<String, Object> row) {
        return new OffsetsLeft((Long) row.get("offsets"), (Long) row.get("leftMs"));
    }

    String sentence() {
        long minutes = TimeUnit.MILLISECONDS.toMinutes(leftMs);
        var left =
                minutes < 120 ? minutes + " minutes" : TimeUnit.MINUTES.toHours(minutes) + " hours";
        return "%s of its offsets %s in %s unless a member resumes consuming."
                .formatted(offsets, offsets == 1 ? "expires" : "expire", left);
    }
}
