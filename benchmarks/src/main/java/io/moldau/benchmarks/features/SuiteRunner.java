package io.moldau.benchmarks.features;

import io.moldau.benchmarks.compare.Commit;
import io.moldau.benchmarks.compare.Measurement;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/// Runs the selected cases of a suite, and stores each timing at once.
@NullMarked
record SuiteRunner(FeatureOptions options, ResultStore store, Suite suite, Fixture fixture) {
    /// Returns false if an action has failed.
    boolean run() throws IOException, InterruptedException {
        var results = store.read(suite);
        var commit = Commit.of(options.executable);
        boolean succeeded = true;
        for (var scale : new TreeSet<>(options.scales)) {
            for (var each : suite.casesMatching(options.only)) {
                var run =
                        results.computeIfAbsent(each.name(), _ -> new CaseResult())
                                .update(options.label, commit);
                if (!options.skipsMoldau) {
                    succeeded &= measure(each, scale, "moldau", each.action(), run.moldau());
                }
                if (!options.skipsPeers) {
                    var peer = each.peer();
                    succeeded &= measure(each, scale, peer.name(), peer.action(), run.peer());
                }
                store.write(suite, results);
            }
        }
        return succeeded;
    }

    private boolean measure(
            Case each, Scale scale, String system, Trial.Action action, Map<Scale, Timing> timings)
            throws InterruptedException {
        var trial = new Trial(fixture, each.size(scale), Duration.ofSeconds(options.limitSeconds));
        System.err.printf(
                Locale.ROOT, "%s, %,d %s, %s: ", each.name(), trial.size(), each.unit(), system);
        long startNs = System.nanoTime();
        try {
            action.run(trial);
        } catch (Trial.CutOffException _) {
            // The trial has recorded the limit.
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception e) {
            System.err.println("failed: " + e);
            timings.remove(scale);
            return false;
        }
        var timing = trial.timing();
        timings.put(scale, timing);
        System.err.printf(
                Locale.ROOT,
                "%s s, %.0f MiB (set-up and check: %.1f s)%n",
                GapTables.seconds(timing),
                timing.memoryMib(),
                Measurement.secondsSince(startNs) - timing.seconds());
        return true;
    }
}
