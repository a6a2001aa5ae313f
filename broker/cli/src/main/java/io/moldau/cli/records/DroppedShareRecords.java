package io.moldau.cli.records;

import io.moldau.cli.common.CliSession;
import io.moldau.cli.common.Lookups;
import java.util.OptionalInt;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.NullMarked;

/// Reports the records whose last delivery did not reach the output.
///
/// A member cannot prevent that: it learns a record's delivery count only by acquiring the record,
/// and every release counts.
@NullMarked
final class DroppedShareRecords {
    /// The lowest limit that a group can have.
    private static final int LIMIT_MIN = 2;

    private final Admin admin;
    private final String group;
    private final CliSession session;
    private final ConsumerShutdown shutdown;
    private OptionalInt limit = OptionalInt.empty();
    private boolean hasAskedForLimit;
    private boolean isEmpty = true;

    DroppedShareRecords(Admin admin, String group, CliSession session, ConsumerShutdown shutdown) {
        this.admin = admin;
        this.group = group;
        this.session = session;
        this.shutdown = shutdown;
    }

    /// Called for a record that returns to the group without having been delivered.
    void onReleased(ConsumerRecord<?, ?> record) {
        if (!hasAskedForLimit) {
            hasAskedForLimit = true;
            limit = findLimit();
        }
        int count = record.deliveryCount().orElse((short) 1);
        if (count < limit.orElse(LIMIT_MIN)) {
            return;
        }
        isEmpty = false;
        shutdown.onFailure();
        session.err()
                .println(
                        "moldau: Group %s %s dropped a record whose %s deliveries were not confirmed. Read it with: moldau consume %s -p %s -o %s -c 1"
                                .formatted(
                                        group,
                                        limit.isPresent() ? "has" : "may have",
                                        count,
                                        record.topic(),
                                        record.partition(),
                                        record.offset()));
    }

    /// Returns empty if the broker does not tell it, as to a user without `DESCRIBE_CONFIGS`.
    private OptionalInt findLimit() {
        try {
            var config = Lookups.config(admin, ConfigResource.Type.GROUP, group).get();
            var value = Lookups.value(config, "share.delivery.count.limit", "");
            return value.isEmpty() ? OptionalInt.empty() : OptionalInt.of(Integer.parseInt(value));
        } catch (ExecutionException _) {
            return OptionalInt.empty();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return OptionalInt.empty();
        }
    }

    boolean isEmpty() {
        return isEmpty;
    }
}
