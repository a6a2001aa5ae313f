package io.moldau.broker.link.common;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import org.jspecify.annotations.NullMarked;

/// Splits entries into parts that each fit in a command or a request. No part is empty.
@NullMarked
public final class Parts {
    private Parts() {}

    /// A part ends with the entry that makes it reach `bytes`.
    public static <T> List<List<T>> bySize(
            Iterable<T> entries, ToIntFunction<T> sizeOf, int bytes) {
        var parts = new ArrayList<List<T>>();
        long lastBytes = bytes;
        for (var entry : entries) {
            if (lastBytes >= bytes) {
                parts.add(new ArrayList<>());
                lastBytes = 0;
            }
            parts.getLast().add(entry);
            lastBytes += sizeOf.applyAsInt(entry);
        }
        return parts;
    }

    public static <K, V> List<Map<K, V>> byCount(Map<K, V> entries, int count) {
        return entries.keySet().stream()
                .gather(Gatherers.windowFixed(count))
                .map(keys -> keys.stream().collect(Collectors.toMap(key -> key, entries::get)))
                .toList();
    }
}
