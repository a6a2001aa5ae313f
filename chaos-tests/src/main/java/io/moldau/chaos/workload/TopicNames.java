package io.moldau.chaos.workload;

import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/// Generates the names of the topics that admin clients create and delete. Each name is used
/// briefly and by few operations, which keeps the linearizability check tractable. Thread-safe.
final class TopicNames {
    private static final int OPERATIONS_OF_A_NAME = 12;
    private static final int NAMES_AT_ONCE = 2;

    private final String prefix;
    private final AtomicInteger operations = new AtomicInteger();

    TopicNames(String prefix) {
        this.prefix = prefix;
    }

    String next(Random random) {
        int number = operations.getAndIncrement() / (OPERATIONS_OF_A_NAME * NAMES_AT_ONCE);
        return name(number * NAMES_AT_ONCE + random.nextInt(NAMES_AT_ONCE));
    }

    private String name(int number) {
        return prefix + number;
    }

    /// Returns all names that may have been used.
    List<String> used() {
        int rounds = operations.get() / (OPERATIONS_OF_A_NAME * NAMES_AT_ONCE) + 1;
        return operations.get() == 0
                ? List.of()
                : IntStream.range(0, rounds * NAMES_AT_ONCE).mapToObj(this::name).toList();
    }
}
