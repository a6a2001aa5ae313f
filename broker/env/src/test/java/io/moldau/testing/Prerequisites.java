package io.moldau.testing;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import io.moldau.env.LoopbackAddresses;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assumptions;

/// Ends a test that needs a client, a server or a privilege that this machine lacks.
///
/// With `CI=true` the test fails. Otherwise it is skipped, and the reason is appended to the file
/// `moldau.skipped`, which the build prints at its end.
public final class Prerequisites {
    private Prerequisites() {}

    /// @param reason what is missing if `present` is false
    public static void require(boolean present, String reason) {
        if (!present) {
            missing(reason);
        }
    }

    /// Requires a loopback address other than 127.0.0.1, which macOS lacks by default.
    public static void requireLoopback(String address) {
        try {
            var _ = LoopbackAddresses.require(address);
        } catch (UncheckedIOException e) {
            missing(e.getMessage());
        }
    }

    public static void missing(String reason) {
        missing(reason, "true".equals(System.getenv("CI")), System.getProperty("moldau.skipped"));
    }

    static void missing(String reason, boolean ci, @Nullable String listFile) {
        if (ci) {
            throw new AssertionError(reason + "; with CI=true no test may be skipped");
        }
        if (listFile != null) {
            append(Path.of(listFile), "%s: %s\n".formatted(callingTest(), reason));
        }
        Assumptions.abort(reason);
    }

    private static String callingTest() {
        return StackWalker.getInstance()
                .walk(frames ->
                        frames.map(frame -> frame.getClassName().replaceAll(".*\\.|\\$.*", ""))
                                .filter(name -> name.endsWith("Test") || name.endsWith("IT"))
                                .findFirst()
                                .orElse("a test"));
    }

    private static void append(Path file, String line) {
        try {
            Files.createDirectories(file.getParent());
            Files.writeString(file, line, CREATE, APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
