package io.moldau.log.clean;

/// Throttles a cleaner. Called after each read and write.
@FunctionalInterface
public interface IoThrottler {
    IoThrottler UNLIMITED = _ -> {};

    /// Accounts for the bytes and blocks until the cleaner may continue.
    ///
    /// @throws CleaningStoppedException if the cleaner must stop
    void maybeThrottle(int bytes);
}
