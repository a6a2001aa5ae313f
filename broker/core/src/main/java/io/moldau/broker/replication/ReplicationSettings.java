package io.moldau.broker.replication;

/// The timeouts and intervals of replication.
///
/// @param lagTimeMaxMs a follower that has not been caught up for this long is removed from the ISR
///   (`replica.lag.time.max.ms`)
/// @param retryBackoffMs the backoff before a rejected ISR proposal or open request is retried
/// @param requestTimeoutMs the time to wait for a response before the request is retried
/// @param leadershipWaitMs the maximum time to hold a request from a client that learned of a new
///   leader before this node did
/// @param tickMs the interval at which leaders check for lagging followers; the check is local and
///   sends nothing
public record ReplicationSettings(
        long lagTimeMaxMs,
        long retryBackoffMs,
        long requestTimeoutMs,
        long leadershipWaitMs,
        long tickMs) {
    /// Uses Kafka's default lag time and delays too short for users to notice. The leadership wait
    /// covers, with a margin, how far nodes lag each other in applying metadata on a busy machine.
    public static final ReplicationSettings DEFAULT =
            new ReplicationSettings(30_000, 50, 15_000, 200, 1_000);

    public ReplicationSettings withLagTimeMaxMs(long newLagTimeMaxMs) {
        return new ReplicationSettings(
                newLagTimeMaxMs, retryBackoffMs, requestTimeoutMs, leadershipWaitMs, tickMs);
    }
}
