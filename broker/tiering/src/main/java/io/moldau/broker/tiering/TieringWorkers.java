package io.moldau.broker.tiering;

import io.moldau.env.Clock;
import io.moldau.env.Disk;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/// The threads, time, disk and randomness of tiered storage. The executors are separate, so that
/// uploads that hang delay neither readers nor deletions.
///
/// @param random must be thread-safe
public record TieringWorkers(
        Executor uploads,
        Executor reads,
        Executor maintenance,
        Clock clock,
        Disk cacheDisk,
        LongSupplier random) {}
