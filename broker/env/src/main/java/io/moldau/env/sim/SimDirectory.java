package io.moldau.env.sim;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// A simulated directory, with its cached entries and its durable entries. An entry is a [SimFile]
/// or a [SimDirectory].
final class SimDirectory {
    /// The random ID in the name of a deleted, moving or stray partition directory.
    private static final Pattern RANDOM_ID = Pattern.compile("\\.\\w{22}(?=-\\w+$)");

    Map<String, Object> entries = new LinkedHashMap<>();
    private final Map<String, Object> durable = new LinkedHashMap<>();

    /// An atomic change that removes the entry `removedName` and adds the entry `addedName`. Either
    /// may be null.
    record Change(SimDirectory directory, String removedName, String addedName, Object node) {
        void applyToCache() {
            apply(directory.entries);
        }

        void makeDurable() {
            apply(directory.durable);
        }

        private void apply(Map<String, Object> entries) {
            if (removedName != null) {
                entries.remove(removedName);
            }
            if (addedName != null) {
                entries.put(addedName, node);
            }
        }
    }

    /// Returns the sorted names. Those that differ only in a random ID are in the order of their
    /// creation, so that a seed determines the order.
    List<String> names() {
        return entries.keySet().stream()
                .map(name ->
                        Map.entry(
                                name.indexOf('-') < 0
                                        ? name
                                        : RANDOM_ID.matcher(name).replaceFirst("."),
                                name))
                .sorted(Map.Entry.comparingByKey())
                .map(Map.Entry::getValue)
                .toList();
    }

    /// Returns a durable copy of the cached entries and their content.
    SimDirectory copy() {
        var copy = new SimDirectory();
        entries.forEach((name, node) ->
                copy.entries.put(
                        name,
                        node instanceof SimDirectory directory
                                ? directory.copy()
                                : ((SimFile) node).copy()));
        copy.durable.putAll(copy.entries);
        return copy;
    }

    /// Recursively discards the changes that are not durable.
    void crash() {
        entries = new LinkedHashMap<>(durable);
        for (var node : entries.values()) {
            if (node instanceof SimDirectory directory) {
                directory.crash();
            }
        }
    }
}
