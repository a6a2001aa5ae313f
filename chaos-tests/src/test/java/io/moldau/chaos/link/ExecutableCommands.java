package io.moldau.chaos.link;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.cli.Main;
import io.moldau.cli.common.CliSession;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;

/// Runs the commands of the executable under test, which may be of another version, without the
/// cost of a JVM for each.
final class ExecutableCommands {
    private static final ClassLoader LOADER = newLoader();

    private ExecutableCommands() {}

    private static ClassLoader newLoader() {
        try {
            return new URLClassLoader(
                    new URL[] {AcceptanceSupport.executable().toUri().toURL()},
                    ClassLoader.getPlatformClassLoader());
        } catch (MalformedURLException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Returns the exit status.
    static int run(PrintStream out, String... words) {
        var thread = Thread.currentThread();
        var previous = thread.getContextClassLoader();
        thread.setContextClassLoader(LOADER); // Kafka's clients load their plugins with it.
        try {
            var sessionClass = LOADER.loadClass(CliSession.class.getName());
            var session =
                    sessionClass
                            .getConstructor(
                                    InputStream.class,
                                    PrintStream.class,
                                    PrintStream.class,
                                    boolean.class)
                            .newInstance(InputStream.nullInputStream(), out, out, false);
            return (int)
                    LOADER.loadClass(Main.class.getName())
                            .getMethod("run", sessionClass, String[].class)
                            .invoke(null, session, words);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot run a command of the executable", e);
        } finally {
            thread.setContextClassLoader(previous);
        }
    }
}
