package io.moldau.chaos.workload;

import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/// Generates the names of the topics that admin clients create and delete. Each name is used
/// briefly and by few operations, which keeps the linearizability check tractable. Thread-safe.
final class TopicNames {
    private static final int OPERATIONS_PER_NAME = 12;
    private static final int ACTIVE_NAMES = 2;

    private final String prefix;
    private final AtomicInteger operations = new AtomicInteger();

    TopicNames(String prefix) {
        this.prefix = prefix;
    }

    String next(Random random) {
        int number = operations.getAndIncrement() / (OPERATIONS_PER_NAME * ACTIVE_NAMES);
        return name(number * ACTIVE_NAMES + random.nextInt(ACTIVE_NAMES));
    }

    private String name(int number) {
        return prefix + number;
    }

    /// Returns all names that may have been used.
    List<String> used() {
        int rounds = operations.get() / (OPERATIONS_PER_NAME * ACTIVE_NAMES) + 1;
        return operations.get() == 0
                ? List.of()
                : IntStream.range(0, rounds * ACTIVE_NAMES).mapToObj(this::name).toList();
    }
}
