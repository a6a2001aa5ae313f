package io.moldau.chaos.sim;

import io.moldau.chaos.sim.world.Fault;
import io.moldau.chaos.sim.world.Mix;
import io.moldau.chaos.sim.world.Rules;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/// Runs a range of seeds with one thread per core. Each seed runs on a single thread.
public final class SeedRun {
    private final Rules rules;
    private final Set<Fault> without;
    private final Set<Subject> with;
    private final boolean keepsGoing;
    private final LongAdder seeds = new LongAdder();
    private final LongAdder events = new LongAdder();
    private final LongAdder acknowledged = new LongAdder();
    private final LongAdder leaderEpochs = new LongAdder();
    private final Map<Subject, Long> seedsWith = new ConcurrentHashMap<>();
    private final LongAdder commits = new LongAdder();
    private final LongAdder takeovers = new LongAdder();
    private final LongAdder virtualMs = new LongAdder();
    private final Map<Fault, LongAdder> struck = new ConcurrentHashMap<>();
    private final AtomicReference<Verdict> failed = new AtomicReference<>();
    private final Set<Long> failedSeeds = new ConcurrentSkipListSet<>();

    // Guarded by this object's lock.
    private long nextSeed;
    private long left;

    public SeedRun(Rules rules) {
        this(rules, Set.of(), Set.of(), false);
    }

    /// @param without the faults to exclude from every scenario
    /// @param with the workloads that a scenario must have; other seeds are skipped
    /// @param keepsGoing whether to continue after a seed has failed
    public SeedRun(Rules rules, Set<Fault> without, Set<Subject> with, boolean keepsGoing) {
        this.rules = rules;
        this.without = without;
        this.with = with;
        this.keepsGoing = keepsGoing;
    }

    /// Runs seeds starting at `first`, until one fails, `count` seeds have run, or the deadline
    /// passes. Returns the first failure.
    public Optional<Verdict> run(long first, long count, long deadlineNanos) {
        synchronized (this) {
            nextSeed = first;
            left = count;
        }
        int cores = Runtime.getRuntime().availableProcessors();
        var threads = new Thread[cores];
        for (int i = 0; i < cores; i++) {
            threads[i] = Thread.ofPlatform().daemon().start(this::work);
        }
        for (var thread : threads) {
            join(thread, deadlineNanos);
        }
        return Optional.ofNullable(failed.get());
    }

    /// Returns the next scenario to run, or null if the run is over.
    private synchronized @Nullable Mix next() {
        boolean isStopped =
                (failed.get() != null && !keepsGoing) || Thread.currentThread().isInterrupted();
        while (left > 0 && !isStopped) {
            var mix = Mix.of(nextSeed++, without);
            if (with.stream().allMatch(subject -> subject.isIn(mix))) {
                left--;
                return mix;
            }
        }
        return null;
    }

    private void work() {
        for (var mix = next(); mix != null; mix = next()) {
            var verdict = Simulation.run(mix, rules, false);
            seeds.increment();
            events.add(verdict.events());
            acknowledged.add(verdict.acknowledgedRecords());
            leaderEpochs.add(verdict.leaderEpochs());
            for (var subject : Subject.values()) {
                seedsWith.merge(subject, subject.isIn(mix) ? 1L : 0L, Long::sum);
            }
            commits.add(verdict.acknowledgedCommits());
            takeovers.add(verdict.takeovers());
            virtualMs.add(verdict.virtualMs());
            verdict.struck()
                    .forEach((fault, times) ->
                            struck.computeIfAbsent(fault, _ -> new LongAdder()).add(times));
            if (verdict.failed()) {
                failed.compareAndSet(null, verdict);
                failedSeeds.add(mix.seed());
            }
        }
    }

    /// Waits for the worker. A seed that is still running at the deadline runs to completion.
    private static void join(Thread thread, long deadlineNanos) {
        try {
            long ms = Math.max(1, (deadlineNanos - System.nanoTime()) / 1_000_000);
            thread.join(ms);
            thread.interrupt();
            thread.join();
        } catch (InterruptedException _) {
            thread.interrupt();
            Thread.currentThread().interrupt();
        }
    }

    public long seeds() {
        return seeds.sum();
    }

    public long events() {
        return events.sum();
    }

    public long acknowledgedRecords() {
        return acknowledged.sum();
    }

    public long leaderEpochs() {
        return leaderEpochs.sum();
    }

    public long seedsWith(Subject subject) {
        return seedsWith.getOrDefault(subject, 0L);
    }

    /// Returns the last seed that was started or skipped.
    public synchronized long lastSeed() {
        return nextSeed - 1;
    }

    /// Returns the failed seeds in ascending order.
    public List<Long> failedSeeds() {
        return List.copyOf(failedSeeds);
    }

    /// Returns the number of acknowledged offset commits.
    public long acknowledgedCommits() {
        return commits.sum();
    }

    /// Returns how many times a node became the coordinator of a group.
    public long takeovers() {
        return takeovers.sum();
    }

    public double virtualHours() {
        return virtualMs.sum() / 3_600_000.0;
    }

    /// Returns how many times each fault was injected.
    public Map<Fault, Long> struck() {
        var counts = new EnumMap<Fault, Long>(Fault.class);
        struck.forEach((fault, times) -> counts.put(fault, times.sum()));
        return counts;
    }

    /// Excludes faults one at a time while the seed still fails, and returns the smallest failure
    /// found.
    public static Verdict shrunk(Verdict failure, Rules rules) {
        var smallest = failure;
        for (var fault : failure.mix().faults()) {
            Set<Fault> without = EnumSet.complementOf(EnumSet.copyOf(smallest.mix().faults()));
            without.add(fault);
            var verdict = Simulation.run(Mix.of(failure.mix().seed(), without), rules, false);
            if (verdict.failed()) {
                smallest = verdict;
                if (verdict.mix().faults().isEmpty()) {
                    return verdict;
                }
            }
        }
        return smallest;
    }
}
