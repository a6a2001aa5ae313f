package io.moldau.quorum;

import java.io.IOException;
import java.lang.Thread.State;
import java.util.List;
import org.apache.ratis.server.RaftServer;

/// Workarounds for Ratis threads that do not stop promptly. Ratis does not expose them, so they are
/// found by name.
final class RatisThreads {
    private RatisThreads() {}

    /// Stops an observer's election timer thread before the server accepts calls. The thread has no
    /// effect, because an observer never starts an election. When an observer is promoted, however,
    /// Ratis joins the thread while it holds a lock that the thread may be waiting for. That
    /// deadlock would stop replication to this node permanently.
    static void stopObserverElectionTimer(RaftServer server) throws IOException {
        for (var group : server.getGroupIds()) {
            var division = server.getDivision(group);
            if (division.getInfo().isListener()) {
                electionTimers(division).forEach(RatisThreads::interruptAndJoin);
            }
        }
    }

    private static void interruptAndJoin(Thread thread) {
        thread.interrupt();
        try {
            thread.join();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /// Interrupts the log writer if it is waiting for work, but not while it is writing. The writer
    /// checks for shutdown only once a second, and closing the server waits for it.
    static void wakeLogWriter(RaftServer.Division division) {
        for (var thread : logWriters(division)) {
            if (thread.getState() == State.TIMED_WAITING) {
                thread.interrupt();
            }
        }
    }

    static List<Thread> electionTimers(RaftServer.Division division) {
        return named(division.getMemberId() + "-FollowerState");
    }

    static List<Thread> logWriters(RaftServer.Division division) {
        return named(division.getMemberId() + "-SegmentedRaftLogWorker");
    }

    private static List<Thread> named(String prefix) {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith(prefix))
                .toList();
    }
}
