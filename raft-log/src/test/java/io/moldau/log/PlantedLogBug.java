package io.moldau.log;

import io.moldau.env.sim.DiskOperation;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.function.BiPredicate;

/// Bugs that a log could have, simulated by a disk that ignores some operations or by a caller that
/// misuses the log. They verify that the checker detects such bugs.
enum PlantedLogBug {
    NONE,
    SKIPS_THE_PARTITION_DIRECTORY_SYNC(ignoring(DiskOperation.SYNC_DIRECTORY, "orders-0")),
    SKIPS_THE_LOG_DIRECTORY_SYNC(ignoring(DiskOperation.SYNC_DIRECTORY, "log")),
    ACKNOWLEDGES_A_FLUSH_BEFORE_IT_IS_FORCED(ignoring(DiskOperation.FORCE, ".log")),
    INDEXES_OF_CLOSED_SEGMENTS_ARE_NOT_FORCED(ignoring(DiskOperation.FORCE, "index")),
    KEEPS_A_TORN_TAIL(ignoring(DiskOperation.TRUNCATE, ".log")),
    DOES_NOT_FORCE_A_TRUNCATION {
        @Override
        void plant(DiskHistory history) {
            var truncated = new boolean[1];
            history.disk.ignoring((operation, path) -> {
                if (!path.toString().endsWith(".log")) {
                    return false;
                }
                boolean forcesTruncation = operation == DiskOperation.FORCE && truncated[0];
                truncated[0] = operation == DiskOperation.TRUNCATE;
                return forcesTruncation;
            });
        }
    },
    KEEPS_TRUNCATED_SEGMENTS((operation, path) ->
            operation == DiskOperation.RENAME
                    && path.toString().endsWith(".deleted")
                    && path.toString().contains(".log")),
    KEEPS_TRUNCATED_INDEX_ENTRIES(ignoring(DiskOperation.TRUNCATE, "index")),
    KEEPS_A_STALE_EPOCH_CHECKPOINT(ignoring(DiskOperation.RENAME, "leader-epoch-checkpoint")),
    KEEPS_A_SNAPSHOT_BEYOND_THE_LOG_END(ignoring(DiskOperation.DELETE, ".snapshot")),
    KEEPS_THE_CLEAN_SHUTDOWN_FILE(ignoring(DiskOperation.DELETE, ".kafka_cleanshutdown")),
    SKIPS_THE_LOG_START_CHECKPOINT(ignoring(DiskOperation.RENAME, "log-start-offset-checkpoint")),
    CHECKPOINTS_BEFORE_THE_SYNC {
        @Override
        void sync(DiskHistory history, FlushTicket ticket) {
            history.log.completeFlush(ticket);
            history.directory.checkpoint();
            ticket.sync();
        }
    },
    RETRIES_A_FAILED_SYNC {
        @Override
        void sync(DiskHistory history, FlushTicket ticket) {
            try {
                ticket.sync();
            } catch (UncheckedIOException e) {
                history.addTrace("retried after: " + e.getMessage());
                history.disk.failSyncs(0);
                ticket.sync();
            }
        }
    },
    A_SYNC_RACES_A_TRUNCATION {
        @Override
        FlushTicket ticketToComplete(DiskHistory history, FlushTicket ticket) {
            var old = (FlushState.Ticket) ticket;
            return new FlushState.Ticket(
                    old.state(),
                    old.files(),
                    old.endOffset(),
                    old.state().truncations(),
                    old.needsDirectorySync(),
                    old.epochsFile(),
                    old.bytes(),
                    old.journal());
        }
    };

    @SuppressWarnings("ImmutableEnumChecker") // The lambda is stateless.
    private final BiPredicate<DiskOperation, Path> ignoredOperations;

    PlantedLogBug() {
        this((_, _) -> false);
    }

    PlantedLogBug(BiPredicate<DiskOperation, Path> ignoredOperations) {
        this.ignoredOperations = ignoredOperations;
    }

    private static BiPredicate<DiskOperation, Path> ignoring(DiskOperation ignored, String suffix) {
        return (operation, path) -> operation == ignored && path.toString().endsWith(suffix);
    }

    void plant(DiskHistory history) {
        history.disk.ignoring(ignoredOperations);
    }

    void sync(DiskHistory history, FlushTicket ticket) {
        ticket.sync();
    }

    FlushTicket ticketToComplete(DiskHistory history, FlushTicket ticket) {
        return ticket;
    }
}
