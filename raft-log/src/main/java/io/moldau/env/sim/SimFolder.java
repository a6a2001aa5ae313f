package io.moldau.env.sim;

import java.util.Map;
import java.util.TreeMap;

/// A simulated directory, with its cached entries and its durable entries. An entry is a [SimFile]
/// or a [SimFolder].
final class SimFolder {
    Map<String, Object> entries = new TreeMap<>();
    private final Map<String, Object> durable = new TreeMap<>();

    /// An atomic change that removes the entry `gone` and adds the entry `made`. Either may be
    /// null.
    record Change(SimFolder folder, String gone, String made, Object node) {
        void carryOut() {
            apply(folder.entries);
        }

        void makeDurable() {
            apply(folder.durable);
        }

        private void apply(Map<String, Object> entries) {
            if (gone != null) {
                entries.remove(gone);
            }
            if (made != null) {
                entries.put(made, node);
            }
        }
    }

    /// Recursively discards the changes that are not durable.
    void crash() {
        entries = new TreeMap<>(durable);
        for (var node : entries.values()) {
            if (node instanceof SimFolder folder) {
                folder.crash();
            }
        }
    }
}
