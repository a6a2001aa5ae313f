package io.moldau.broker.shard;

import io.moldau.env.Clock;
import java.util.List;
import java.util.stream.IntStream;

/// A fixed set of shards. Equal hashes map to the same shard.
public final class Shards implements AutoCloseable {
    private final List<Shard> shards;

    private Shards(List<Shard> shards) {
        this.shards = shards;
    }

    /// Starts `count` threads named `name-0`, `name-1`, ….
    public static Shards start(int count, String name, Clock clock) {
        var shards =
                IntStream.range(0, count)
                        .mapToObj(i -> new Shard(i, name + "-" + i, clock))
                        .toList();
        shards.forEach(Shard::start);
        return new Shards(shards);
    }

    /// Creates shards without threads, for a simulation. The caller runs their tasks with
    /// [Shard#runDue()].
    public static Shards driven(int count, String name, Clock clock) {
        return new Shards(
                IntStream.range(0, count)
                        .mapToObj(i -> new Shard(i, name + "-" + i, clock))
                        .toList());
    }

    /// Returns the shard that owns this hash.
    public Shard of(int hash) {
        int mixed = hash ^ (hash >>> 16);
        return shards.get(Math.floorMod(mixed, shards.size()));
    }

    public List<Shard> all() {
        return shards;
    }

    /// Returns the average of the shards' total busy times. Thread-safe.
    public double busyNanos() {
        return shards.stream().mapToLong(Shard::busyNanos).average().orElse(0);
    }

    @Override
    public void close() {
        shards.forEach(Shard::close);
    }
}
