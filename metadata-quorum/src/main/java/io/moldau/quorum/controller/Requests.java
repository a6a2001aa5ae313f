package io.moldau.quorum.controller;

import io.moldau.metadata.MetadataCommand;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The controller's in-flight commands and probes, by the id that their completion events carry.
final class Requests {
    private final Map<Long, Object> subjects = new HashMap<>();
    private long next = 1;

    /// @param subject the key of the command; at most one command is in flight per key
    /// @return false if a command with this key is already in flight
    boolean submit(Object subject, MetadataCommand command, List<ControllerEffect> effects) {
        if (isUnderWay(subject)) {
            return false;
        }
        effects.add(new ControllerEffect.Submit(begin(subject), command));
        return true;
    }

    long begin(Object subject) {
        long id = next++;
        subjects.put(id, subject);
        return id;
    }

    boolean isUnderWay(Object subject) {
        return subjects.containsValue(subject);
    }

    void ended(long id) {
        subjects.remove(id);
    }
}
