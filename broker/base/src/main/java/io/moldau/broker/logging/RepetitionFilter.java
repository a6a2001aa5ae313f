package io.moldau.broker.logging;

import io.moldau.env.Clock;
import io.moldau.env.RepetitionLimiter;
import io.moldau.env.RepetitionLimiter.Rate;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/// Applies a [RepetitionLimiter] to the text of each event, and reports how many events it has
/// suppressed. Thread-safe.
///
/// Events about different subjects, such as partitions, do not limit each other. The exception is
/// the libraries, whose messages may contain arbitrary identifiers: each of their loggers also has
/// a limit as a whole.
final class RepetitionFilter {
    private static final List<String> LIBRARIES =
            List.of("org.apache.ratis.", "org.apache.kafka.", "io.grpc.", "io.netty.");

    private static final Rate IDENTICAL = new Rate(10, 1);
    private static final Rate SIMILAR = new Rate(100, 10);
    private static final Rate LIBRARY_SIMILAR = new Rate(5, 1);
    private static final Rate LIBRARY_LOGGER = new Rate(1_000, 10);

    private final Clock clock;
    private final Executor later;
    private final Consumer<LogEvent> summaries;
    private final SuppressedEvents suppressed = new SuppressedEvents();
    private final RepetitionLimiter limiter;

    /// @param later runs a task when the counts are to be reported
    /// @param summaries receives the events that report the counts
    RepetitionFilter(Clock clock, Executor later, Consumer<LogEvent> summaries) {
        this.clock = clock;
        this.limiter = new RepetitionLimiter(clock);
        this.later = later;
        this.summaries = summaries;
    }

    /// Returns true if the event is to be written, and otherwise counts it.
    boolean admit(LogEvent event) {
        var text = RepetitionKeys.textOf(event);
        long similar = RepetitionKeys.ofSimilar(event, text);
        boolean isAdmitted =
                isLibrary(event.logger())
                        ? limiter.tryAcquire(
                                similar,
                                LIBRARY_SIMILAR,
                                RepetitionKeys.ofLogger(event),
                                LIBRARY_LOGGER)
                        : limiter.tryAcquire(
                                RepetitionKeys.ofIdentical(event, text),
                                IDENTICAL,
                                similar,
                                SIMILAR);
        if (isAdmitted) {
            return true;
        }
        boolean isFirstSuppressed;
        synchronized (this) {
            isFirstSuppressed = suppressed.isEmpty();
            suppressed.add(similar, event, text);
        }
        if (isFirstSuppressed) {
            later.execute(() -> drain().forEach(summaries));
        }
        return false;
    }

    private static boolean isLibrary(String logger) {
        for (var prefix : LIBRARIES) {
            if (logger.startsWith(prefix)) {
                return true;
            }
        }
        return false;
    }

    private synchronized List<LogEvent> drain() {
        return suppressed.drain(clock.wallMs());
    }
}
