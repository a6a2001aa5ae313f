package io.moldau.benchmarks.compare;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/// Runs the selected workloads against one system after the other and prints the progress.
final class WorkloadRunner {
    private final Options options;
    private final Path directory;
    private final List<Result> results = new ArrayList<>();
    private final List<Workload> schedule = new ArrayList<>();

    WorkloadRunner(Options options, Path directory, List<Workload> workloads) {
        this.options = options;
        this.directory = directory;
        for (int round = 0; round < options.measuredRounds(); round++) {
            schedule.addAll(workloads);
        }
    }

    List<Result> runAll() throws IOException, InterruptedException {
        for (var system : options.systems) {
            for (int next = 0; next < schedule.size(); ) {
                next = runOnNewCluster(system, next);
            }
        }
        return results;
    }

    /// Runs workloads until one fails, because the state of the cluster is unknown after that, or
    /// until one needs a cluster with other settings.
    ///
    /// @return the index in the schedule at which to continue
    private int runOnNewCluster(BrokerType system, int first)
            throws IOException, InterruptedException {
        var home = directory.resolve(system + "-" + (results.size() + 1));
        boolean isBesideLoad = schedule.get(first).isBesideLoad();
        try (var cluster = new Cluster(system, options, home, isBesideLoad)) {
            System.err.println("Starting " + system + " on " + cluster.bootstrapServers());
            try {
                supervise(cluster, cluster::startEmpty);
            } catch (ExecutionException e) {
                var error = "the cluster did not start: " + saveError(home, e.getCause());
                schedule.subList(first, schedule.size())
                        .forEach(workload -> results.add(Result.failure(system, workload, error)));
                return schedule.size();
            }
            for (int i = first; i < schedule.size(); i++) {
                var workload = schedule.get(i);
                if (workload.isBesideLoad() != isBesideLoad) {
                    return i;
                }
                System.err.printf(
                        Locale.ROOT,
                        "[%d/%d] %s: %s%n",
                        results.size() + 1,
                        schedule.size() * options.systems.size(),
                        system,
                        workload);
                try {
                    var metrics =
                            supervise(
                                    cluster,
                                    () -> WorkloadDispatcher.run(workload, options, cluster));
                    results.add(Result.success(system, workload, metrics));
                } catch (ExecutionException e) {
                    results.add(Result.failure(system, workload, saveError(home, e.getCause())));
                    return i + 1;
                }
            }
            return schedule.size();
        }
    }

    /// Runs a task and interrupts it when a node exits, so that no client timeout has to expire.
    static <T> T supervise(Cluster cluster, Callable<T> work)
            throws ExecutionException, InterruptedException {
        var task = new FutureTask<>(work);
        var thread = Thread.ofPlatform().name("workload").daemon().start(task);
        while (!thread.join(Duration.ofMillis(500))) {
            try {
                cluster.requireAlive();
            } catch (IllegalStateException e) {
                task.cancel(true);
                throw new ExecutionException(e);
            }
        }
        return task.get();
    }

    static String saveError(Path home, Throwable error) throws IOException {
        var trace = new StringWriter();
        error.printStackTrace(new PrintWriter(trace));
        var file = Files.writeString(home.resolve("error.txt"), trace.toString());
        var summary = error + " (stack trace: " + file + ")";
        System.err.println("  failed: " + summary);
        return summary;
    }
}
