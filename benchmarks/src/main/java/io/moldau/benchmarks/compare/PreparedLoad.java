package io.moldau.benchmarks.compare;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/// A load whose topic and clients exist, so that it can run in any number of short rounds.
///
/// @param check fails if the cluster has a wrong result after the last round
@NullMarked
record PreparedLoad(Clients clients, String topic, Round round, Check check) {
    interface Round {
        void run(double seconds, Measurement metrics) throws Exception;
    }

    interface Check {
        void run() throws Exception;
    }

    /// Runs the unmeasured load and one round, and finishes.
    void measureOnce(Options options, Measurement metrics) throws Exception {
        long startNs = System.nanoTime();
        while (Measurement.secondsSince(startNs) < options.loadBeforeRoundSeconds()) {
            round.run(options.loadBeforeRoundSeconds(), metrics.unreported());
        }
        round.run(options.durationSeconds, metrics);
        finish();
    }

    void finish() throws Exception {
        check.run();
        clients.deleteTopics(List.of(topic));
    }
}
