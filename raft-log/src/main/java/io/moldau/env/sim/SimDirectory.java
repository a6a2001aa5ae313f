package io.moldau.env.sim;

import java.util.Map;
import java.util.TreeMap;

/// A simulated directory, with its cached entries and its durable entries. An entry is a [SimFile]
/// or a [SimDirectory].
final class SimDirectory {
    Map<String, Object> entries = new TreeMap<>();
    private final Map<String, Object> durable = new TreeMap<>();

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
        entries = new TreeMap<>(durable);
        for (var node : entries.values()) {
            if (node instanceof SimDirectory directory) {
                directory.crash();
            }
        }
    }
}
