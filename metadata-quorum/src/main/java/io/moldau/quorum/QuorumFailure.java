package io.moldau.quorum;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The first fatal error of the quorum. Each listener is notified once, even if it registers after
/// the error. Errors that are reported during a deliberate close are ignored.
final class QuorumFailure {
    private final List<Consumer<String>> listeners = new ArrayList<>();
    private @Nullable String reason;
    private boolean closing;

    synchronized void markClosing() {
        closing = true;
    }

    void listen(Consumer<String> listener) {
        String existing;
        synchronized (this) {
            listeners.add(listener);
            existing = reason;
        }
        if (existing != null) {
            listener.accept(existing);
        }
    }

    synchronized Optional<String> reason() {
        return Optional.ofNullable(reason);
    }

    void report(String message) {
        List<Consumer<String>> toNotify;
        synchronized (this) {
            if (closing || reason != null) {
                return;
            }
            reason = message;
            toNotify = List.copyOf(listeners);
        }
        toNotify.forEach(listener -> listener.accept(message));
    }
}
