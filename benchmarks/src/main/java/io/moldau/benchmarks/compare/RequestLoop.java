package io.moldau.benchmarks.compare;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/// Sends numbered requests from several threads, each with its own [CoordinatorClient].
final class RequestLoop {
    /// The rate at which each thread sends its next request as soon as it has a response.
    static final int UNLIMITED = 0;

    private static final long SLOW_MS = 200;

    interface Request {
        void send(CoordinatorClient client, long number) throws IOException;
    }

    private final List<FutureTask<?>> tasks = new ArrayList<>();
    private volatile Latencies latencies = new Latencies();
    private final AtomicLong started = new AtomicLong();

    private final long startNanos = System.nanoTime();
    private final int rate;
    private volatile long count;
    private volatile long lastReportMs;
    private volatile boolean reportsSlowRequests;

    /// Starts the loop, which ends after `count` requests.
    ///
    /// @param rate requests per second of all threads, or [#UNLIMITED]
    RequestLoop(Cluster cluster, int threads, int rate, long count, Request request) {
        this.rate = rate;
        this.count = count;
        for (int i = 0; i < threads; i++) {
            var task = new FutureTask<>(() -> run(cluster, request));
            tasks.add(task);
            Thread.ofPlatform().daemon().start(task);
        }
    }

    private boolean run(Cluster cluster, Request request) throws IOException {
        try (var client = new CoordinatorClient(cluster)) {
            for (long number = started.getAndIncrement();
                    number < count;
                    number = started.getAndIncrement()) {
                if (rate != UNLIMITED) {
                    LockSupport.parkNanos(
                            startNanos
                                    + TimeUnit.SECONDS.toNanos(number) / rate
                                    - System.nanoTime());
                }
                long sentNanos = System.nanoTime();
                request.send(client, number);
                onCompleted(System.nanoTime() - sentNanos);
            }
            return true;
        }
    }

    private void onCompleted(long latencyNanos) {
        latencies.add(latencyNanos);

        long latencyMs = TimeUnit.NANOSECONDS.toMillis(latencyNanos);
        long nowMs = System.currentTimeMillis();
        if (reportsSlowRequests && latencyMs > SLOW_MS && nowMs - lastReportMs > SLOW_MS) {
            lastReportMs = nowMs;
            System.err.println(
                    "  a request sent at " + (nowMs - latencyMs) + " took " + latencyMs + " ms");
        }
    }

    /// Discards the latencies so far, and prints the time of each slow request from now on, in the
    /// format of the nodes' garbage collection logs.
    void beginMeasurement() {
        latencies = new Latencies();
        reportsSlowRequests = true;
    }

    /// Waits for the remaining requests and returns the latencies.
    Latencies await() throws ExecutionException, InterruptedException {
        for (var task : tasks) {
            task.get();
        }
        return latencies;
    }

    /// Like [#await()], but sends no further request.
    Latencies stop() throws ExecutionException, InterruptedException {
        count = 0;
        return await();
    }
}
