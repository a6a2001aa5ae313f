package io.moldau.quorum.ratis;

import java.lang.Thread.State;
import java.util.List;
import org.apache.ratis.server.RaftServer;

/// Finds Ratis's log writer, which Ratis does not expose, by the name of its thread.
public final class RatisThreads {
    private RatisThreads() {}

    /// Interrupts the log writer if it is waiting for work, but not while it is writing. The writer
    /// checks for shutdown only once a second, and closing the server waits for it.
    public static void wakeLogWriter(RaftServer.Division division) {
        for (var thread : logWriters(division)) {
            if (thread.getState() == State.TIMED_WAITING) {
                thread.interrupt();
            }
        }
    }

    public static List<Thread> logWriters(RaftServer.Division division) {
        var prefix = division.getMemberId() + "-SegmentedRaftLogWorker";
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith(prefix))
                .toList();
    }
}
