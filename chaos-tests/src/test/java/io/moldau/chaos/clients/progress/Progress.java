package io.moldau.chaos.clients.progress;

import org.jspecify.annotations.Nullable;

/// How an application did on one broker.
///
/// @param failure null if it finished
/// @param fetches those of a consumer that read a backlog alone; otherwise 0
record Progress(@Nullable String failure, long elapsedMs, long fetches) {
    private static final int FACTOR = 3;
    private static final int FURTHER_WAITS = 4;
    private static final int FURTHER_FETCHES = 20;

    /// Returns how this is worse than the progress on Kafka, or null if it is not.
    @Nullable String shortfallFrom(Progress kafka) {
        if (kafka.failure != null) {
            return null;
        }
        if (failure != null) {
            return failure;
        }
        if (elapsedMs
                > FACTOR * kafka.elapsedMs + (long) FURTHER_WAITS * ClientSettings.WAIT_MS_MAX) {
            return "took %s ms instead of %s".formatted(elapsedMs, kafka.elapsedMs);
        }
        return fetches > FACTOR * kafka.fetches + FURTHER_FETCHES
                ? "needed %s fetches instead of %s".formatted(fetches, kafka.fetches)
                : null;
    }
}
