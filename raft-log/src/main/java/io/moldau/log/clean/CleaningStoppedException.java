package io.moldau.log.clean;

/// Thrown if a compaction is cancelled, or if the log has changed concurrently. Segments that were
/// already replaced remain; the next compaction does the rest.
public final class CleaningStoppedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public CleaningStoppedException(String reason) {
        super(reason, null, false, false);
    }
}
