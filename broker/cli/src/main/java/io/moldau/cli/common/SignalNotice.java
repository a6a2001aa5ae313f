package io.moldau.cli.common;

import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/// Prints a line to standard error if Ctrl-C or SIGTERM ends the process before this is closed.
@NullMarked
public final class SignalNotice implements AutoCloseable {
    private final Thread hook;

    public SignalNotice(CliSession session, String line) {
        this(session, () -> line);
    }

    public SignalNotice(CliSession session, Supplier<String> line) {
        hook =
                new Thread(
                        () -> {
                            if (session.terminal()) {
                                session.err().println();
                            }
                            session.err().println(line.get());
                        },
                        "notice-on-signal");
        Runtime.getRuntime().addShutdownHook(hook);
    }

    @Override
    public void close() {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException _) {
            // A signal is ending the process.
        }
    }
}
