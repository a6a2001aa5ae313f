package io.moldau.broker.shard;

import io.moldau.env.Clock;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.nio.NioIoHandler;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// A fixed set of shards. [ShardAssignment] maps partitions and keys to them.
///
/// A shard blocks if the disk that it writes to does. With several data directories, each therefore
/// has shards of its own, and the sockets are served by shards that use no disk. With one, the same
/// shards serve the sockets and the partitions, which saves a thread switch per request.
public final class Shards implements AutoCloseable {
    private final List<Shard> shards;
    private final List<Shard> socketShards;

    /// The shards of each data directory; empty if the socket shards own the partitions.
    private final List<List<Shard>> directoryShards;

    private final @Nullable IoEventLoopGroup loops;
    private final @Nullable Workers workers;

    private Shards(
            List<Shard> socketShards,
            List<List<Shard>> directoryShards,
            @Nullable IoEventLoopGroup loops,
            @Nullable Workers workers) {
        this.shards =
                Stream.concat(socketShards.stream(), directoryShards.stream().flatMap(List::stream))
                        .toList();
        this.socketShards = socketShards;
        this.directoryShards = directoryShards;
        this.loops = loops;
        this.workers = workers;
    }

    /// Starts `count` threads named `name-0`, `name-1`, ….
    public static Shards start(int count, String name, Clock clock) {
        return start(count, 1, name, clock);
    }

    /// Starts `count` shards for the sockets. If there are several directories, as many again are
    /// divided among them, and each gets at least one.
    public static Shards start(int count, int directories, String name, Clock clock) {
        var workers = new Workers(clock);
        var socketShards = create(0, count, name, clock, workers);
        var directoryShards = new ArrayList<List<Shard>>();
        int countEach = Math.ceilDiv(count, directories);
        for (int i = 0; directories > 1 && i < directories; i++) {
            directoryShards.add(create(count + i * countEach, countEach, name, clock, workers));
            directoryShards.getLast().forEach(Shard::dedicateToDirectory);
            startLoops(directoryShards.getLast());
        }
        return new Shards(socketShards, directoryShards, startLoops(socketShards), workers);
    }

    private static IoEventLoopGroup startLoops(List<Shard> shards) {
        var withoutLoop = shards.iterator();
        var handlers =
                Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
        var loops =
                new MultiThreadIoEventLoopGroup(shards.size(), handlers) {
                    @Override
                    protected IoEventLoop newChild(
                            Executor executor, IoHandlerFactory io, Object... arguments) {
                        return withoutLoop.next().newLoop(this, io);
                    }
                };
        loops.forEach(loop -> loop.execute(() -> {}));
        return loops;
    }

    /// Creates shards without threads, for a simulation. The caller runs their tasks with
    /// [#runDue].
    public static Shards driven(int count, String name, Clock clock) {
        return new Shards(create(0, count, name, clock, null), List.of(), null, null);
    }

    private static List<Shard> create(
            int firstIndex, int count, String name, Clock clock, @Nullable Executor workers) {
        return IntStream.range(firstIndex, firstIndex + count)
                .mapToObj(i -> new Shard(i, name + "-" + i, clock, workers))
                .toList();
    }

    /// Runs [driven][#driven] shards until none of them has a task or a timer that is due.
    ///
    /// @return the time at which the next timer is due, or [Long#MAX_VALUE] if there is none
    public long runDue(long nowNanos) {
        long nextNanos;
        boolean hasRun;
        do {
            nextNanos = Long.MAX_VALUE;
            hasRun = false;
            for (var shard : shards) {
                long timerNanos = shard.nextTimerNanos();
                if (timerNanos <= nowNanos || !shard.isIdle() || shard.hasTurns()) {
                    shard.runDue();
                    hasRun = true; // It may have submitted a task to another shard.
                }
                nextNanos = Math.min(nextNanos, timerNanos);
            }
        } while (hasRun);
        return nextNanos;
    }

    /// Returns the socket shards' threads as event loops. Closing the shards shuts them down.
    public IoEventLoopGroup eventLoops() {
        return Objects.requireNonNull(loops, "the shards have no threads");
    }

    /// Returns the socket shard that owns this hash.
    public Shard of(int hash) {
        return socketShards.get(ShardAssignment.ofHash(hash, socketShards.size()));
    }

    /// Returns the socket shard of a partition.
    public Shard of(TopicPartition name) {
        return ownerOf(name, socketShards);
    }

    /// Returns the shard of a data directory that owns this partition.
    public Shard of(int directoryIndex, TopicPartition name) {
        return ownerOf(name, ofDirectory(directoryIndex));
    }

    private static Shard ownerOf(TopicPartition name, List<Shard> candidates) {
        return candidates.get(ShardAssignment.ofPartition(name, candidates.size()));
    }

    /// Returns the shards that own the partitions of a data directory.
    public List<Shard> ofDirectory(int directoryIndex) {
        return arePerDirectory() ? directoryShards.get(directoryIndex) : socketShards;
    }

    /// Returns the shards that serve sockets.
    public List<Shard> ofSockets() {
        return socketShards;
    }

    /// Returns true if each data directory has shards of its own.
    public boolean arePerDirectory() {
        return !directoryShards.isEmpty();
    }

    public List<Shard> all() {
        return shards;
    }

    /// Returns the average of the shards' total busy times, including the work that they passed to
    /// the workers. Thread-safe.
    public double busyNanos() {
        double ownNanos = shards.stream().mapToLong(Shard::busyNanos).average().orElse(0);
        return workers == null ? ownNanos : workers.addBusyTime(ownNanos, shards.size());
    }

    /// Has [#busyNanos] include the time of other threads that serve sockets in place of these.
    public void countBusyTimeOf(LongSupplier totalNanos) {
        Objects.requireNonNull(workers, "the shards have no threads").countBusyTimeOf(totalNanos);
    }

    @Override
    public void close() {
        shards.reversed().forEach(Shard::close); // The socket shards write the last responses.
    }
}
