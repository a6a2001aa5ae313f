package io.moldau.quorum.controller;

import io.moldau.metadata.MetadataCommand;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The controller's in-flight commands and probes, by the id that their completion events carry.
final class ControllerRequestTracker {
    private final Map<Long, Object> keys = new HashMap<>();
    private final Set<Object> commandKeys = new HashSet<>();
    private long nextId = 1;

    /// @param key the key of the command; at most one command is in flight per key
    /// @return false if a command with this key is already in flight
    boolean submit(Object key, MetadataCommand command, List<ControllerEffect> effects) {
        if (!commandKeys.add(key)) {
            return false;
        }
        effects.add(new ControllerEffect.Submit(begin(key), command));
        return true;
    }

    long begin(Object key) {
        long id = nextId++;
        keys.put(id, key);
        return id;
    }

    void complete(long id) {
        commandKeys.remove(keys.remove(id));
    }
}
