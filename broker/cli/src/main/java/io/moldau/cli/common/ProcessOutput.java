package io.moldau.cli.common;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.io.File;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.SyncFailedException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/// The target of this process's standard output.
///
/// @param fileType the type bits of its mode; 0 if they are unknown
@NullMarked
record ProcessOutput(int fileType) implements OutputTarget {
    private static final int FILE_TYPE = 0170000;
    private static final int PIPE = 0010000;
    private static final int DEVICE = 0020000;
    private static final int REGULAR_FILE = 0100000;
    private static final int SOCKET = 0140000;

    /// `poll` shows without a write that the reader has gone. It is linked at its first use, which
    /// takes tens of milliseconds. The constants are the same on Linux and macOS.
    private static final class Poll {
        static final int STANDARD_OUTPUT = 1;
        static final short POLLOUT = 4;
        static final int POLLERR_OR_POLLHUP = 8 | 16;

        @SuppressWarnings("restricted") // The launcher enables native access.
        static final MethodHandle POLL =
                Linker.nativeLinker()
                        .downcallHandle(
                                Linker.nativeLinker().defaultLookup().findOrThrow("poll"),
                                FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT));

        static boolean hasNoReader() {
            try (var arena = Arena.ofConfined()) {
                var pollfd = arena.allocate(JAVA_LONG); // int fd, short events, short revents
                pollfd.set(JAVA_INT, 0, STANDARD_OUTPUT);
                pollfd.set(JAVA_SHORT, 4, POLLOUT);
                return (int) POLL.invokeExact(pollfd, 1L, 0) > 0
                        && (pollfd.get(JAVA_SHORT, 6) & POLLERR_OR_POLLHUP) != 0;
            } catch (Throwable e) {
                throw new IllegalStateException("cannot poll standard output", e);
            }
        }
    }

    static ProcessOutput find() {
        try {
            int mode = (int) Files.getAttribute(Path.of("/dev/fd/1"), "unix:mode");
            return new ProcessOutput(mode & FILE_TYPE);
        } catch (IOException | UnsupportedOperationException _) {
            return new ProcessOutput(0);
        }
    }

    /// The kernel reports the number of unread bytes at both ends of a pipe.
    @Override
    public int unread() {
        try {
            return fileType == PIPE ? new FileInputStream(FileDescriptor.out).available() : 0;
        } catch (IOException _) {
            return 0;
        }
    }

    @Override
    public boolean isAbandoned() {
        return (fileType == PIPE || fileType == SOCKET) && Poll.hasNoReader();
    }

    /// Only Linux has these paths. Elsewhere, the file system has no size.
    @Override
    public boolean isFull() {
        var file = new File("/proc/self/fd/1");
        if (fileType == REGULAR_FILE) {
            return file.getUsableSpace() == 0 && file.getTotalSpace() > 0;
        }
        try {
            return fileType == DEVICE && Files.isSameFile(file.toPath(), Path.of("/dev/full"));
        } catch (IOException _) {
            return false;
        }
    }

    @Override
    public boolean sync() {
        try {
            if (fileType == REGULAR_FILE) {
                FileDescriptor.out.sync();
            }
            return true;
        } catch (SyncFailedException _) {
            return false;
        }
    }
}
