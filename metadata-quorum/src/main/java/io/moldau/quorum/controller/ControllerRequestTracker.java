package io.moldau.quorum.controller;

import io.moldau.metadata.MetadataCommand;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The controller's in-flight commands and probes, by the id that their completion events carry.
final class ControllerRequestTracker {
    private final Map<Long, Object> keys = new HashMap<>();
    private long nextId = 1;

    /// @param key the key of the command; at most one command is in flight per key
    /// @return false if a command with this key is already in flight
    boolean submit(Object key, MetadataCommand command, List<ControllerEffect> effects) {
        if (isInFlight(key)) {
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

    boolean isInFlight(Object key) {
        return keys.containsValue(key);
    }

    void complete(long id) {
        keys.remove(id);
    }
}
