package io.moldau.env;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.foreign.ValueLayout;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// An operating system error, identified by its `errno` value.
///
/// Java keeps only the message of a failed system call, and that message depends on the locale.
/// This class therefore looks up the message of each `errno` value, once and only after the first
/// failure, and matches exceptions against those messages.
///
/// See POSIX `strerror`. The values are those of Linux and macOS.
public enum SystemError {
    INPUT_OUTPUT(5, 5),
    TOO_MANY_FILES_IN_SYSTEM(23, 23),
    TOO_MANY_FILES(24, 24),
    NO_SPACE(28, 28),
    ADDRESS_IN_USE(98, 48),
    QUOTA_EXCEEDED(122, 69);

    private static final boolean IS_MAC = System.getProperty("os.name").startsWith("Mac");
    private static final int CAUSES_MAX = 8;
    private static final long MESSAGE_BYTES_MAX = 1024;

    private final int onLinux;
    private final int onMac;

    SystemError(int onLinux, int onMac) {
        this.onLinux = onLinux;
        this.onMac = onMac;
    }

    /// Returns the `errno` value.
    public int number() {
        return IS_MAC ? onMac : onLinux;
    }

    /// Returns the operating system's message for this error, in the system locale.
    public @Nullable String message() {
        return Messages.BY_ERROR.get(this);
    }

    /// Returns the exception that Java would throw for this error.
    public IOException exception() {
        return new IOException(message());
    }

    /// Returns the error that an exception or one of its causes reports.
    public static Optional<SystemError> of(Throwable failure) {
        var cause = failure;
        for (int i = 0; i < CAUSES_MAX && cause != null; i++) {
            var text =
                    cause instanceof FileSystemException file
                            ? file.getReason()
                            : cause.getMessage();
            if (text != null && cause instanceof IOException) {
                var found =
                        Arrays.stream(values()).filter(error -> error.matches(text)).findFirst();
                if (found.isPresent()) {
                    return found;
                }
            }
            cause = cause.getCause();
        }
        return Optional.empty();
    }

    /// The message appears alone, after a description of the operation, or in parentheses after a
    /// file name.
    private boolean matches(String text) {
        return text.endsWith(message()) || text.endsWith(message() + ")");
    }

    /// Initialized when the first failure is classified, because native linking takes a large
    /// fraction of a second.
    @SuppressWarnings("restricted")
    private static final class Messages {
        static final Map<SystemError, String> BY_ERROR = load();

        private static Map<SystemError, String> load() {
            var linker = Linker.nativeLinker();
            var strerror =
                    linker.downcallHandle(
                            library(linker).findOrThrow("strerror"),
                            FunctionDescriptor.of(ValueLayout.ADDRESS, ValueLayout.JAVA_INT));
            var messages = new EnumMap<SystemError, String>(SystemError.class);
            for (var error : SystemError.values()) {
                try {
                    var text = (MemorySegment) strerror.invokeExact(error.number());
                    messages.put(
                            error, text.reinterpret(MESSAGE_BYTES_MAX).getString(0, charset()));
                } catch (Throwable e) {
                    throw new IllegalStateException("failed to call strerror", e);
                }
            }
            return messages;
        }

        /// Prefers the C library that is already loaded. Loading another one fails when no file
        /// descriptor is available, which is one of the errors to identify.
        private static SymbolLookup library(Linker linker) {
            try {
                return SymbolLookup.libraryLookup("libc.so.6", Arena.global());
            } catch (IllegalArgumentException notGlibc) {
                return linker.defaultLookup();
            }
        }

        private static Charset charset() {
            return Charset.forName(System.getProperty("sun.jnu.encoding"), StandardCharsets.UTF_8);
        }
    }
}
