package io.moldau.quorum;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The first fatal error of the quorum. Each listener is notified once, even if it registers after
/// the error. Errors that are reported during a deliberate close are ignored.
final class Failure {
    private final List<Consumer<String>> listeners = new ArrayList<>();
    private @Nullable String reason;
    private boolean closing;

    synchronized void closing() {
        closing = true;
    }

    void listen(Consumer<String> listener) {
        String already;
        synchronized (this) {
            listeners.add(listener);
            already = reason;
        }
        if (already != null) {
            listener.accept(already);
        }
    }

    synchronized Optional<String> reason() {
        return Optional.ofNullable(reason);
    }

    void report(String sentence) {
        List<Consumer<String>> told;
        synchronized (this) {
            if (closing || reason != null) {
                return;
            }
            reason = sentence;
            told = List.copyOf(listeners);
        }
        told.forEach(listener -> listener.accept(sentence));
    }
}
