package io.moldau.env;

import com.google.errorprone.annotations.FormatMethod;
import java.util.Locale;
import java.util.function.Consumer;

/// Checks conditions that must hold regardless of what clients, disks and other nodes do. A
/// violation is a bug in Moldau.
///
/// A node halts when a check fails, because continuing could persist or replicate wrong state. It
/// halts before the error is thrown, so no `catch` block, future or library can mistake it for a
/// disk failure or a bad request. Do not use checks for external input: an invalid request gets an
/// error response, and an I/O failure is an exception.
///
/// The overloads with `long` arguments allocate nothing while the condition holds.
public final class Invariant {
    /// The JVM option that enables [#TEST_CHECKS].
    public static final String TEST_CHECKS_OPTION = "-Dmoldau.test.checks=true";

    /// Whether to make the checks that are too expensive or too strict for production, such as
    /// those of thread confinement. Tests, simulations and chaos runs enable them. Otherwise the
    /// JIT compiler removes the code behind this constant.
    public static final boolean TEST_CHECKS = Boolean.getBoolean("moldau.test.checks");

    private static volatile Consumer<InvariantError> violationHandler = _ -> {};

    private Invariant() {}

    /// Sets the handler for invariant violations. It runs on the thread that detected the
    /// violation, before the error is thrown. A node installs a handler that halts the process; the
    /// default does nothing.
    ///
    /// @return the previous handler
    public static Consumer<InvariantError> setViolationHandler(Consumer<InvariantError> handler) {
        var previous = violationHandler;
        violationHandler = handler;
        return previous;
    }

    /// @throws InvariantError if `condition` is false
    public static void check(boolean condition, String message) {
        if (!condition) {
            throw violation("%s", message);
        }
    }

    /// @param message describes the violation, with a `%s` for the argument
    /// @throws InvariantError if `condition` is false
    @FormatMethod
    public static void check(boolean condition, String message, long argument) {
        if (!condition) {
            throw violation(message, argument);
        }
    }

    /// @param message describes the violation, with a `%s` for each argument
    /// @throws InvariantError if `condition` is false
    @FormatMethod
    public static void check(boolean condition, String message, long first, long second) {
        if (!condition) {
            throw violation(message, first, second);
        }
    }

    /// @param message describes the violation, with a `%s` for each argument
    /// @throws InvariantError if `condition` is false
    @FormatMethod
    public static void check(
            boolean condition, String message, long first, long second, long third) {
        if (!condition) {
            throw violation(message, first, second, third);
        }
    }

    /// Accepts arguments of any type. Allocates an array on every call, so do not use it per
    /// record.
    ///
    /// @throws InvariantError if `condition` is false
    @FormatMethod
    public static void check(boolean condition, String message, Object... arguments) {
        if (!condition) {
            throw violation(message, arguments);
        }
    }

    /// Checks thread confinement. Call it only if [#TEST_CHECKS] is set.
    ///
    /// @param owner the executor to which the caller's state is confined
    public static void checkThread(boolean isOwner, Object owner) {
        if (!isOwner) {
            throw violation(
                    "thread %s accessed state that is confined to %s",
                    Thread.currentThread().getName(), owner);
        }
    }

    @FormatMethod
    private static InvariantError violation(String message, Object... arguments) {
        var error = new InvariantError(String.format(Locale.ROOT, message, arguments));
        violationHandler.accept(error);
        return error;
    }
}
