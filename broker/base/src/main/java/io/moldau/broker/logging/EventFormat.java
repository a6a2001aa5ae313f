package io.moldau.broker.logging;

/// Formats a log event as one or more lines.
interface EventFormat {
    /// @return the text, including the final line break
    String format(LogEvent event);
}
