package io.moldau.broker.storage;

import java.lang.management.ManagementFactory;
import java.util.List;

/// What a thread is doing at one instant. It is read from the thread's stack, so that disk
/// operations pay nothing for being measured, and none can be left out.
enum ThreadActivity {
    /// Running, waiting for a processor, or waiting for work.
    RUNNING,
    /// Inside a file operation, or waiting for a lock whose owner is.
    DISK,
    /// Inside an allocation of direct memory, which sleeps and collects garbage if there is none.
    DIRECT_MEMORY,
    /// Sleeping, or waiting for a thread that uses no disk.
    WAITING;

    private static final int FRAMES_MAX = 32;
    private static final int LOCK_OWNERS_MAX = 4;

    /// Prefixes of the names of the classes through which every file operation passes.
    private static final List<String> FILE_CLASSES =
            List.of(
                    "sun.nio.ch.FileChannelImpl",
                    "sun.nio.fs.",
                    "java.io.File",
                    "java.io.RandomAccessFile");

    /// Pauses all threads briefly, so it is only for a thread that is known to be delayed.
    static ThreadActivity of(long threadId) {
        var threads = ManagementFactory.getThreadMXBean();
        long id = threadId;
        for (int owners = 0; owners <= LOCK_OWNERS_MAX && id > 0; owners++) {
            var thread = threads.getThreadInfo(id, FRAMES_MAX);
            if (thread == null) {
                break;
            }
            for (var frame : thread.getStackTrace()) {
                if (frame.getMethodName().equals("reserveMemory")) {
                    return DIRECT_MEMORY;
                }
                if (isFileOperation(frame)) {
                    return DISK;
                }
            }
            if (owners == 0 && thread.getThreadState() == Thread.State.RUNNABLE) {
                return RUNNING;
            }
            id = thread.getLockOwnerId();
        }
        return WAITING;
    }

    private static boolean isFileOperation(StackTraceElement frame) {
        return frame.getMethodName().equals("sendFile") // Netty's native transport.
                || FILE_CLASSES.stream().anyMatch(frame.getClassName()::startsWith);
    }
}
