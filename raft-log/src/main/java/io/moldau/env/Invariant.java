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
    private static volatile Consumer<InvariantError> whenBroken = _ -> {};

    private Invariant() {}

    /// Sets the handler for invariant violations. It runs on the thread that detected the
    /// violation, before the error is thrown. A node installs a handler that halts the process; the
    /// default does nothing.
    ///
    /// @return the previous handler
    public static Consumer<InvariantError> whenBroken(Consumer<InvariantError> told) {
        var before = whenBroken;
        whenBroken = told;
        return before;
    }

    /// @throws InvariantError if `holds` is false
    public static void check(boolean holds, String sentence) {
        if (!holds) {
            throw broken("%s", sentence);
        }
    }

    /// @param sentence describes the violation, with a `%s` for the argument
    /// @throws InvariantError if `holds` is false
    @FormatMethod
    public static void check(boolean holds, String sentence, long fact) {
        if (!holds) {
            throw broken(sentence, fact);
        }
    }

    /// @param sentence describes the violation, with a `%s` for each argument
    /// @throws InvariantError if `holds` is false
    @FormatMethod
    public static void check(boolean holds, String sentence, long first, long second) {
        if (!holds) {
            throw broken(sentence, first, second);
        }
    }

    /// @param sentence describes the violation, with a `%s` for each argument
    /// @throws InvariantError if `holds` is false
    @FormatMethod
    public static void check(boolean holds, String sentence, long first, long second, long third) {
        if (!holds) {
            throw broken(sentence, first, second, third);
        }
    }

    /// Accepts arguments of any type. Allocates an array on every call, so do not use it per
    /// record.
    ///
    /// @throws InvariantError if `holds` is false
    @FormatMethod
    public static void check(boolean holds, String sentence, Object... facts) {
        if (!holds) {
            throw broken(sentence, facts);
        }
    }

    @FormatMethod
    private static InvariantError broken(String sentence, Object... facts) {
        var error = new InvariantError(String.format(Locale.ROOT, sentence, facts));
        whenBroken.accept(error);
        return error;
    }
}
