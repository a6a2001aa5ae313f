package io.moldau.testing;

import io.moldau.env.sim.DiskOperation;
import io.moldau.env.sim.SimDisk;

/// Bugs that the journal of a log directory could have, simulated by a disk that ignores some
/// operations. They verify that the checkers detect such bugs.
public enum PlantedJournalBug {
    /// Completes an entry before its frame is on disk.
    ACKNOWLEDGES_BEFORE_THE_SYNC(DiskOperation.FORCE, ".journal", "append"),
    /// Keeps a segment's marker when the segment is truncated or replaced.
    DOES_NOT_CANCEL_ENTRIES(DiskOperation.DELETE, ".journaled", "cancel"),
    /// Reuses or deletes a file before the segments of its entries are synced.
    REUSES_A_FILE_EARLY(DiskOperation.FORCE, ".log", "retire"),
    /// Keeps the name of a reused file, so that a replay accepts the frames of its previous use and
    /// not those of its latest.
    ACCEPTS_STALE_FRAMES(DiskOperation.RENAME, ".journal", "reuse"),
    /// Deletes the journal before the replayed segments are synced.
    DOES_NOT_SYNC_THE_REPLAY(DiskOperation.FORCE, ".log", "recover");

    private final DiskOperation operation;
    private final String suffix;
    private final String method;

    /// @param method the method of the journal during which the operation is ignored
    PlantedJournalBug(DiskOperation operation, String suffix, String method) {
        this.operation = operation;
        this.suffix = suffix;
        this.method = method;
    }

    public SimDisk plant(SimDisk disk) {
        return disk.ignoring((performed, path) ->
                performed == operation && path.toString().endsWith(suffix) && isInMethod());
    }

    private boolean isInMethod() {
        return StackWalker.getInstance()
                .walk(frames ->
                        frames.anyMatch(frame ->
                                frame.getClassName().startsWith("io.moldau.log.journal.")
                                        && frame.getMethodName().equals(method)));
    }
}
