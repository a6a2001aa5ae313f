package io.moldau.broker.logging;

import java.util.List;
import java.util.Optional;
import org.slf4j.event.KeyValuePair;
import org.slf4j.event.Level;

/// One log event.
record LogEvent(
        long timeMs,
        Level level,
        String logger,
        String thread,
        String message,
        List<KeyValuePair> keyValues,
        Optional<Throwable> failure) {}
