package io.moldau.env;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import java.util.function.LongPredicate;
import java.util.regex.Pattern;
import org.slf4j.LoggerFactory;

/// The system calls of Linux for which Java has no API. They only save time, so they do nothing on
/// other systems, and throw no errors. The first use of each takes tens of milliseconds.
public final class LinuxCalls {
    private static final boolean IS_LINUX = System.getProperty("os.name").equals("Linux");

    private LinuxCalls() {}

    private static final class Files {
        /// `O_RDONLY | O_CLOEXEC`
        static final int READ_ONLY = 0x80000;

        /// `SYNC_FILE_RANGE_WRITE`
        static final int WRITE = 2;

        /// `SYNC_FILE_RANGE_WAIT_AFTER`
        static final int WAIT_AFTER = 4;

        static final MethodHandle OPEN =
                link(
                        "open",
                        FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT),
                        Linker.Option.firstVariadicArg(2));
        static final MethodHandle CLOSE = link("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT));
        static final MethodHandle SYNCFS =
                link("syncfs", FunctionDescriptor.of(JAVA_INT, JAVA_INT));
        static final MethodHandle SYNC_FILE_RANGE =
                link(
                        "sync_file_range",
                        FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT));
    }

    private static final class Priorities {
        /// `PRIO_PROCESS`, which on Linux names one thread; 0 is the calling one.
        static final int THREAD = 0;

        static final MethodHandle GET =
                link("getpriority", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT));
        static final MethodHandle SET =
                link("setpriority", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT));
    }

    @SuppressWarnings("restricted") // The launcher enables native access.
    private static MethodHandle link(
            String name, FunctionDescriptor signature, Linker.Option... options) {
        var linker = Linker.nativeLinker();
        return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), signature, options);
    }

    /// Writes the dirty pages of a file to its disk from its start, and waits after each step. This
    /// makes nothing durable.
    ///
    /// @param continuesAt whether to write the step at a position
    static void writeBack(Path file, long stepBytes, LongPredicate continuesAt) {
        var _ = callOn(file, "sync_file_range", open -> writeBack(open, stepBytes, continuesAt));
    }

    private static int writeBack(int descriptor, long stepBytes, LongPredicate continuesAt)
            throws Throwable {
        int result = 0;
        for (long at = 0; result == 0 && continuesAt.test(at); at += stepBytes) {
            result = syncFileRange(descriptor, at, stepBytes, Files.WRITE | Files.WAIT_AFTER);
        }
        return result;
    }

    /// Starts to write the dirty pages of a range. It does not wait for them, because the kernel
    /// would then report a write error to this call instead of a later sync.
    static void startWriteBack(Path file, long position, long bytes) {
        var _ =
                callOn(
                        file,
                        "sync_file_range",
                        descriptor -> syncFileRange(descriptor, position, bytes, Files.WRITE));
    }

    private static int syncFileRange(int descriptor, long position, long bytes, int flags)
            throws Throwable {
        return (int) Files.SYNC_FILE_RANGE.invokeExact(descriptor, position, bytes, flags);
    }

    /// Returns true if the directory's file system was synced without an error.
    static boolean syncFileSystem(Path directory) {
        return reportsSyncErrors(System.getProperty("os.version"))
                && callOn(
                        directory,
                        "syncfs",
                        descriptor -> (int) Files.SYNCFS.invokeExact(descriptor));
    }

    @FunctionalInterface
    private interface FileCall {
        int run(int descriptor) throws Throwable;
    }

    /// Returns true if the file could be opened, and the call returned 0.
    private static boolean callOn(Path file, String name, FileCall call) {
        if (!IS_LINUX) {
            return false;
        }
        try (var arena = Arena.ofConfined()) {
            int descriptor =
                    (int)
                            Files.OPEN.invokeExact(
                                    arena.allocateFrom(file.toString()), Files.READ_ONLY);
            if (descriptor < 0) {
                return false;
            }
            try {
                return call.run(descriptor) == 0;
            } finally {
                int _ = (int) Files.CLOSE.invokeExact(descriptor);
            }
        } catch (Throwable e) {
            logFailure(name, e);
            return false;
        }
    }

    /// `syncfs` reports failed writes since Linux 5.8, and a failed journal commit since 5.17.
    static boolean reportsSyncErrors(String kernelVersion) {
        var version = Pattern.compile("([0-9]{1,4})\\.([0-9]{1,4})").matcher(kernelVersion);
        if (!version.lookingAt()) {
            return false;
        }
        int major = Integer.parseInt(version.group(1));
        return major > 5 || (major == 5 && Integer.parseInt(version.group(2)) >= 17);
    }

    /// Gives the calling thread a nice value that is `increment` above that of the process.
    public static void lowerThreadPriority(int increment) {
        if (!IS_LINUX) {
            return;
        }
        try {
            int pid = (int) ProcessHandle.current().pid();
            int nice = (int) Priorities.GET.invokeExact(Priorities.THREAD, pid);
            int _ = (int) Priorities.SET.invokeExact(Priorities.THREAD, 0, nice + increment);
        } catch (Throwable e) {
            logFailure("setpriority", e);
        }
    }

    private static void logFailure(String call, Throwable cause) {
        LoggerFactory.getLogger(LinuxCalls.class)
                .atDebug()
                .addKeyValue("call", call)
                .setCause(cause)
                .log("a system call is not available");
    }
}
