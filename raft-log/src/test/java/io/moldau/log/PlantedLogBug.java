package io.moldau.log;

import io.moldau.env.sim.DiskOperation;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.function.BiPredicate;

/// Bugs that a log could have, simulated by a disk that ignores some operations or by a caller that
/// misuses the log. They verify that the checker detects such bugs.
enum PlantedLogBug {
    NONE,
    NAMES_OF_SEGMENTS_ARE_NOT_SYNCED(ignoring(DiskOperation.SYNC_DIRECTORY, "orders-0")),
    NAME_OF_THE_FOLDER_IS_NOT_SYNCED(ignoring(DiskOperation.SYNC_DIRECTORY, "log")),
    ACKNOWLEDGES_A_FLUSH_BEFORE_IT_IS_FORCED(ignoring(DiskOperation.FORCE, ".log")),
    INDEXES_OF_CLOSED_SEGMENTS_ARE_NOT_FORCED(ignoring(DiskOperation.FORCE, "index")),
    A_TORN_TAIL_IS_NOT_CUT(ignoring(DiskOperation.TRUNCATE, ".log")),
    A_CUT_IS_NOT_FORCED {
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
    LATER_SEGMENTS_STAY_AFTER_A_TRUNCATION((operation, path) ->
            operation == DiskOperation.RENAME
                    && path.toString().endsWith(".deleted")
                    && path.toString().contains(".log")),
    THE_INDEX_STAYS_AFTER_A_TRUNCATION(ignoring(DiskOperation.TRUNCATE, "index")),
    EPOCHS_STAY_AS_THEY_WERE(ignoring(DiskOperation.RENAME, "leader-epoch-checkpoint")),
    A_SNAPSHOT_OF_THE_FUTURE_IS_KEPT(ignoring(DiskOperation.DELETE, ".snapshot")),
    THE_MARK_OF_A_CLEAN_STOP_STAYS(ignoring(DiskOperation.DELETE, ".kafka_cleanshutdown")),
    THE_LOG_START_IS_NOT_WRITTEN(ignoring(DiskOperation.RENAME, "log-start-offset-checkpoint")),
    THE_RECOVERY_POINT_GOES_FIRST {
        @Override
        void sync(DiskHistory history, FlushTicket ticket) {
            history.log.completeFlush(ticket);
            history.directory.checkpoint();
            ticket.sync();
        }
    },
    A_FAILED_SYNC_IS_TRIED_AGAIN {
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
                    old.epochsFile());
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
