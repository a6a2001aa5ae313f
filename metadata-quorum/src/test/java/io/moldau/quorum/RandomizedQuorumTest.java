package io.moldau.quorum;

import io.moldau.quorum.RunReport.Counts;
import io.moldau.quorum.RunReport.Event;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;

/// Real quorum nodes under random faults and changes of their members. [RandomSchedule] draws the
/// steps; [RaftInvariants], [ListWorkload] and [LivenessCheck] check them. A seed selects the
/// steps, but not the timing of the threads, so a failure may need several runs to recur.
class RandomizedQuorumTest {
    private static final String PREFIX = "moldau.quorum.random.";
    private static final long FIRST_SEED = Long.getLong(PREFIX + "seed", 1);

    /// A search runs for a time instead of a number of seeds.
    private static final Optional<Duration> DURATION =
            Optional.ofNullable(Long.getLong(PREFIX + "seconds")).map(Duration::ofSeconds);

    private static final long SEEDS =
            Long.getLong(PREFIX + "seeds", DURATION.isPresent() ? Long.MAX_VALUE : 8);

    /// A cluster mostly waits for election timeouts, so several run at once.
    private static final int CLUSTERS = Integer.getInteger(PREFIX + "clusters", 2);

    private static final boolean KEEPS_GOING = Boolean.getBoolean(PREFIX + "keep.going");
    private static final Duration SEED_TIMEOUT = Duration.ofMinutes(8);

    /// [TestDisk] decides what is durable, so real syncs would only make a busy disk cause
    /// timeouts.
    static final class InMemoryIfPossible implements TempDirFactory {
        @Override
        public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext test)
                throws IOException {
            var memory = Path.of("/dev/shm");
            return Files.isWritable(memory) && memory.toFile().getUsableSpace() > 1 << 30
                    ? Files.createTempDirectory(memory, "junit-")
                    : Files.createTempDirectory("junit-");
        }
    }

    @TempDir(factory = InMemoryIfPossible.class)
    Path temp;

    private final AtomicLong nextSeed = new AtomicLong(FIRST_SEED);
    private final Counts counts = new Counts();
    private final Queue<AssertionError> failures = new ConcurrentLinkedQueue<>();
    private final long startNanos = System.nanoTime();

    @Test
    void staysOneQuorumWhileNodesFailAndMembersChange() throws InterruptedException {
        var runners = new ArrayList<Thread>();
        for (int i = 0; i < CLUSTERS; i++) {
            runners.add(Thread.ofPlatform().daemon().start(this::runSeeds));
        }
        for (var runner : runners) {
            runner.join();
        }

        System.out.printf("From seed %s: %s%n", FIRST_SEED, counts);
        if (!failures.isEmpty()) {
            var first = failures.remove();
            failures.forEach(first::addSuppressed);
            throw first;
        }
    }

    private boolean hasTime() {
        return DURATION.map(limit -> System.nanoTime() - startNanos < limit.toNanos()).orElse(true)
                && (KEEPS_GOING || failures.isEmpty());
    }

    private void runSeeds() {
        for (long seed = nextSeed.getAndIncrement();
                seed - FIRST_SEED < SEEDS && hasTime();
                seed = nextSeed.getAndIncrement()) {
            runSeed(seed);
        }
    }

    private void runSeed(long seed) {
        var report = new RunReport(seed, counts);
        report.count(Event.SEEDS);
        try {
            var run =
                    Thread.ofPlatform()
                            .daemon()
                            .name("seed-" + seed)
                            .start(() -> run(seed, report));
            if (!run.join(SEED_TIMEOUT)) {
                report.fail("the seed does not end", new AssertionError(threadDump()));
            }
            report.throwIfFailed();
        } catch (AssertionError | InterruptedException failure) {
            failures.add(
                    failure instanceof AssertionError error ? error : new AssertionError(failure));
        }
    }

    private void run(long seed, RunReport report) {
        var dir = temp.resolve("seed-" + seed);
        try {
            RandomSchedule.run(seed, dir, report, this::hasTime);
            TestDisk.deleteRecursively(dir);
        } catch (IOException | RuntimeException | Error failed) {
            report.fail(failed.toString(), failed);
        }
    }

    private static String threadDump() {
        return Stream.of(ManagementFactory.getThreadMXBean().dumpAllThreads(true, true))
                .map(Object::toString)
                .collect(Collectors.joining());
    }
}
