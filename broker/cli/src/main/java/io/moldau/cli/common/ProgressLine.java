package io.moldau.cli.common;

import java.util.concurrent.TimeUnit;

/// Shows the progress of a command. On a terminal it rewrites one line. Otherwise it prints a
/// changed line to standard error every few seconds.
public final class ProgressLine {
    private static final String ERASE_LINE = "\r\u001b[K";
    private static final long LOG_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

    /// A line that wraps cannot be erased.
    private static final int LENGTH_MAX = 79;

    private static final int BAR_WIDTH = 10;

    private final CliSession session;
    private String shown = "";
    private long shownAtNanos = System.nanoTime();

    public ProgressLine(CliSession session) {
        this.session = session;
    }

    public static String bar(long done, long total) {
        int percent = total == 0 ? 0 : Math.clamp((long) (100.0 * done / total), 0, 100);
        int filled = percent * BAR_WIDTH / 100;
        return "[%s%s] %s%%".formatted("#".repeat(filled), ".".repeat(BAR_WIDTH - filled), percent);
    }

    public void show(String text) {
        if (text.equals(shown)) {
            return;
        }
        if (session.terminal()) {
            session.rawOut().print(ERASE_LINE);
            session.out()
                    .print(
                            text.substring(0, Math.min(text.length(), LENGTH_MAX))
                                    .replace('\n', ' '));
            session.rawOut().flush();
            shown = text;
        } else if (System.nanoTime() - shownAtNanos >= LOG_INTERVAL_NANOS) {
            session.err().println(text);
            shown = text;
            shownAtNanos = System.nanoTime();
        }
    }

    public void clear() {
        if (session.terminal() && !shown.isEmpty()) {
            session.rawOut().print(ERASE_LINE);
            session.rawOut().flush(); // A notice on standard error may follow.
        }
        shown = "";
    }
}
