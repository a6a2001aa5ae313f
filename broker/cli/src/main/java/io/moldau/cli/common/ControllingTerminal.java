package io.moldau.cli.common;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.File;
import java.io.FileOutputStream;
import java.io.FileReader;
import java.io.IOException;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The controlling terminal of this process. Unlike [System#console()], it is also available if
/// standard input or output is redirected.
public final class ControllingTerminal {
    public static final File DEVICE = new File("/dev/tty");

    private ControllingTerminal() {}

    /// Returns true if standard error is a terminal, as determined by the launcher script.
    public static boolean isInteractive() {
        return Boolean.getBoolean("moldau.interactive");
    }

    /// Runs the POSIX `stty` command and returns its output.
    public static String stty(String... arguments) throws IOException, InterruptedException {
        var command = new ArrayList<>(List.of("stty"));
        command.addAll(List.of(arguments));
        var process =
                new ProcessBuilder(command).redirectInput(DEVICE).redirectErrorStream(true).start();
        var output = new String(process.getInputStream().readAllBytes(), UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException(output.strip());
        }
        return output.strip();
    }

    /// Prints the prompt and reads a line without echoing it. The echo is restored even after
    /// Ctrl-C.
    ///
    /// @return null at the end of the input
    static @Nullable String readHidden(String prompt) throws IOException, InterruptedException {
        var charset = Charset.forName(System.getProperty("native.encoding"), UTF_8);
        var savedSettings = stty("-g");
        var hook = new Thread(() -> restore(savedSettings), "restore-terminal");
        Runtime.getRuntime().addShutdownHook(hook);
        try (var in = new BufferedReader(new FileReader(DEVICE, charset));
                var out = new FileOutputStream(DEVICE)) {
            stty("-echo", "echonl");
            out.write(prompt.getBytes(charset));
            return in.readLine();
        } finally {
            restore(savedSettings);
            Runtime.getRuntime().removeShutdownHook(hook);
        }
    }

    private static void restore(String settings) {
        try {
            stty(settings);
        } catch (IOException _) {
            // The terminal has been closed.
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
