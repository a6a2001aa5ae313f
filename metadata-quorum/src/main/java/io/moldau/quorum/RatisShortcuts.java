package io.moldau.quorum;

import io.moldau.quorum.durability.SyncedAppends;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;

/// Runs steps of Ratis on the thread that causes them, instead of handing them to another thread.
/// Ratis's own code still decides what is committed, under its own locks.
///
/// - The leader counts a sync, its own or a follower's, without its event thread.
/// - A follower responds to an append on the log writer's thread, without a thread pool.
/// - A follower adopts a commit index without processing an empty append.
///
/// Ratis has no API for these; see `docs/decisions/0031-ratis-internals.md`. Thread-safe.
final class RatisShortcuts {
    private static final String IMPL = "org.apache.ratis.server.impl.";
    private static final Method LEADER_UPDATE_COMMIT = method("LeaderStateImpl", "updateCommit");
    private static final Method LEADER_IS_RUNNING = method("LeaderStateImpl", "isRunning");
    private static final Method UPDATE_COMMIT_INDEX =
            method("ServerState", "updateCommitIndex", long.class, long.class, boolean.class);

    /// What is needed of a membership for each entry, and costly to get from it.
    private record Voters(RaftConfiguration membership, int count, boolean isFinalWithSelf) {}

    private final RaftServer.Division division;
    private final RaftLog log;
    private final SyncedAppends appends;
    private final LongSupplier highestMatchIndex;
    private final Object serverState;
    private final Object role;
    private final Field leaderState;
    private final Runnable queueCommitEvent;
    private volatile @Nullable Thread logWriter;
    private volatile @Nullable Voters lastVoters;

    /// Modifies `division`, which must have started.
    ///
    /// @param highestMatchIndex returns at least the highest match index of this leader's followers
    RatisShortcuts(
            RaftServer.Division division, SyncedAppends appends, LongSupplier highestMatchIndex) {
        this.highestMatchIndex = highestMatchIndex;
        this.division = division;
        this.log = division.getRaftLog();
        this.appends = appends;
        try {
            serverState = field(division, "state").get(division);
            role = field(division, "role").get(division);
            leaderState = field(role, "leaderState");
            var pool = field(division, "serverExecutor");
            pool.set(division, new AppendCompleter((ExecutorService) pool.get(division)));
            var writer = field(log, "fileLogWorker").get(log);
            var onSynced = field(writer, "submitUpdateCommitEvent");
            queueCommitEvent = (Runnable) onSynced.get(writer);
            onSynced.set(writer, (Runnable) this::onLogSynced);
        } catch (ReflectiveOperationException e) {
            throw unsupported(e);
        }
    }

    private void onLogSynced() {
        logWriter = Thread.currentThread();
        if (division.getInfo().isLeader() && !waitsForFollowers() && !tryCommitAsLeader()) {
            queueCommitEvent.run();
        }
    }

    /// Returns true if nothing can be committed before a follower responds.
    private boolean waitsForFollowers() {
        var voters = voters();
        return isStable(voters)
                && voters.count() > 1
                && highestMatchIndex.getAsLong() <= log.getLastCommittedIndex();
    }

    /// Commits the entries that a majority has synced. Takes Ratis's lock.
    ///
    /// @return false if Ratis's event thread must do that: it may wait or close the server when it
    ///   commits a change of the membership
    boolean tryCommitAsLeader() {
        if (!division.getInfo().isLeader() || !isStable(voters())) {
            return false;
        }
        synchronized (division) {
            if (!isStable(voters())) {
                return false;
            }
            var leader = currentLeaderState();
            if (leader != null && (Boolean) call(LEADER_IS_RUNNING, leader)) {
                call(LEADER_UPDATE_COMMIT, leader);
            }
        }
        return true;
    }

    private @Nullable LeaderState currentLeaderState() {
        try {
            return (LeaderState) ((AtomicReference<?>) leaderState.get(role)).get();
        } catch (IllegalAccessException e) {
            throw unsupported(e);
        }
    }

    @SuppressWarnings("ReferenceEquality") // A membership is immutable.
    private Voters voters() {
        var membership = division.getRaftConf();
        var voters = lastVoters;
        if (voters == null || voters.membership() != membership) {
            voters =
                    new Voters(
                            membership,
                            membership.getCurrentPeers().size(),
                            membership.getPreviousPeers().isEmpty()
                                    && membership.getPeer(division.getId(), RaftPeerRole.FOLLOWER)
                                            != null);
            lastVoters = voters;
        }
        return voters;
    }

    /// A leader's first entry is a membership, so this also implies that it has committed an entry.
    private boolean isStable(Voters voters) {
        return voters.isFinalWithSelf()
                && voters.membership().getLogEntryIndex() <= log.getLastCommittedIndex();
    }

    /// Commits the entries up to `index`, which the leader has committed and this node has
    /// acknowledged to that leader.
    void commitAsFollower(long index, long term) {
        call(UPDATE_COMMIT_INDEX, serverState, index, term, false);
    }

    /// Replaces the thread pool to which Ratis passes an append when it is synced. That step waits
    /// for nothing but the lock of the log. All other tasks still run in the pool.
    private final class AppendCompleter extends AbstractExecutorService {
        private final ExecutorService pool;

        AppendCompleter(ExecutorService pool) {
            this.pool = pool;
        }

        @Override
        public void execute(Runnable task) {
            if (Thread.currentThread().equals(logWriter) || appends.isAppendingOnThisThread()) {
                task.run();
            } else {
                pool.execute(task);
            }
        }

        @Override
        public void shutdown() {
            pool.shutdown();
        }

        @Override
        public List<Runnable> shutdownNow() {
            return pool.shutdownNow();
        }

        @Override
        public boolean isShutdown() {
            return pool.isShutdown();
        }

        @Override
        public boolean isTerminated() {
            return pool.isTerminated();
        }

        @Override
        public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
            return pool.awaitTermination(timeout, unit);
        }
    }

    private static Field field(Object owner, String name) throws NoSuchFieldException {
        var field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    private static Method method(String className, String name, Class<?>... parameters) {
        try {
            var method = Class.forName(IMPL + className).getDeclaredMethod(name, parameters);
            method.setAccessible(true);
            return method;
        } catch (ReflectiveOperationException e) {
            throw unsupported(e);
        }
    }

    private static Object call(Method method, Object target, Object... arguments) {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw new IllegalStateException("Ratis failed in " + method.getName(), e);
        } catch (IllegalAccessException e) {
            throw unsupported(e);
        }
    }

    private static IllegalStateException unsupported(ReflectiveOperationException cause) {
        return new IllegalStateException("this version of Ratis is not supported", cause);
    }
}
