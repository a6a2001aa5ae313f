package io.moldau.broker.registry.subject;

import io.moldau.broker.registry.format.CheckLimitException;
import io.moldau.broker.registry.format.Deadline;
import io.moldau.broker.registry.format.InvalidSchemaException;
import io.moldau.env.Clock;
import io.moldau.env.DaemonThreads;
import io.moldau.env.FairMemory;
import io.moldau.env.MemoryAccount;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;

/// Runs work that parses schemas, within half of the node's memory for that. Thread-safe.
///
/// The work has a platform thread, because a library that does not yield would block the virtual
/// threads of all requests. Work that finds its memory in use starts again when that is free,
/// because waiting in the middle could deadlock.
@NullMarked
final class ParsingQueue {
    private static final Duration WAIT_MAX = Duration.ofSeconds(10);
    private static final Duration WORK_MAX = Duration.ofSeconds(5);
    private static final int RUNNING_PER_CLIENT_MAX = 2;
    private static final int RUNNING_MAX = 3 * RUNNING_PER_CLIENT_MAX;
    private static final long THREAD_IDLE_S = 30;

    /// The most that one request may need, relative to the account: a quarter of the heap.
    private static final int OVERSIZE_FACTOR = 6;

    private final FairMemory memory;
    private final long smallBytesMax;
    private final long bytesMax;
    private final Executor threads;
    private final Clock clock;

    ParsingQueue(String name, MemoryAccount account, Clock clock) {
        this.memory = new FairMemory(account, account.limitBytes() / 2, RUNNING_PER_CLIENT_MAX);
        this.smallBytesMax = account.limitBytes() / 2 / RUNNING_MAX;
        this.bytesMax = OVERSIZE_FACTOR * account.limitBytes();
        this.threads = DaemonThreads.pool(name, RUNNING_MAX, THREAD_IDLE_S);
        this.clock = clock;
    }

    /// One run of the work, which is told of each increase of its memory.
    private final class Attempt implements LongConsumer {
        final FairMemory.Reservation reservation;
        final long grantedBytes;
        final boolean isLarge;
        long bytes;
        boolean lacksMemory;

        /// A client's large schemas have a share of their own, so that they do not delay its
        /// others.
        Attempt(String client, long expectedBytes) {
            this.isLarge = expectedBytes > smallBytesMax;
            this.reservation = memory.reservationOf(isLarge ? client + " large" : client);
            this.grantedBytes = expectedBytes;
        }

        @Override
        public void accept(long moreBytes) {
            bytes += moreBytes;
            lacksMemory |=
                    bytes > (isLarge ? bytesMax : smallBytesMax)
                            || (bytes > grantedBytes && !reservation.tryResize(bytes));
            if (lacksMemory) {
                throw new CheckLimitException("The memory for schemas is in use.");
            }
        }
    }

    /// @param work must have no effects
    <T> T run(String client, Function<Deadline, T> work) {
        for (long expectedBytes = 1; ; ) {
            var attempt = new Attempt(client, expectedBytes);
            if (!attempt.reservation.await(expectedBytes, WAIT_MAX)) {
                throw RegistryError.BUSY.with("The node is parsing too many schemas. Try again.");
            }
            try {
                var result =
                        CompletableFuture.supplyAsync(
                                        () -> work.apply(new Deadline(clock, WORK_MAX, attempt)),
                                        threads)
                                .join();
                if (!attempt.lacksMemory) {
                    return result;
                }
            } catch (CompletionException failure) {
                // A parser may have wrapped or ignored the exception of the attempt.
                if (!attempt.lacksMemory) {
                    throw rejectionOf(failure);
                }
            } finally {
                attempt.reservation.close();
            }
            if (attempt.bytes > bytesMax) {
                throw RegistryError.SCHEMA_TOO_LARGE.with(
                        "The schema needs more than %s MB of memory, a quarter of the node's heap. Simplify it, or give the node a larger heap."
                                .formatted(bytesMax >> 20));
            }
            expectedBytes = Math.min(bytesMax, 2 * attempt.bytes);
        }
    }

    int waiters() {
        return memory.waiters();
    }

    private static RuntimeException rejectionOf(CompletionException failure) {
        var cause = failure.getCause();
        if (cause instanceof InvalidSchemaException || cause instanceof CheckLimitException) {
            return RegistryError.INVALID_SCHEMA.with("Invalid schema. " + cause.getMessage());
        }
        return cause instanceof RuntimeException thrown ? thrown : failure;
    }
}
