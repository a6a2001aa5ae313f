package io.moldau.quorum;

import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.Message;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Manages the Ratis server of this process. Ratis does not handle the demotion of a voter to an
/// observer: it shuts itself down at the next leader change. A demoted node therefore restarts
/// Ratis, which is transparent to the rest of the node.
final class QuorumRuntime implements StateMachineContext.Standing {
    private static final Logger LOGGER = LoggerFactory.getLogger(QuorumRuntime.class);

    /// Ratis reports the reason for a shutdown only after the shutdown has completed.
    private static final long REASON_MS = 2_500;

    private final QuorumConfig config;
    private final QuorumDirectory directory;
    private final RaftLink link;
    private final Failure failure;
    private final Addresses addresses;
    private final AtomicBoolean checking = new AtomicBoolean();
    private @Nullable StateMachineContext outlets;
    private volatile @Nullable RaftNode current;
    private volatile boolean closing;
    private volatile boolean restarting;
    private volatile boolean wasDismissed;

    QuorumRuntime(
            QuorumConfig config,
            QuorumDirectory directory,
            RaftLink link,
            Failure failure,
            Addresses addresses) {
        this.config = config;
        this.directory = directory;
        this.link = link;
        this.failure = failure;
        this.addresses = addresses;
    }

    synchronized void begin(StateMachineContext told) throws IOException {
        outlets = told;
        current = RaftNode.start(config, directory, link, told);
        membershipChanged();
    }

    /// Returns `null` before the start and during a restart.
    @Nullable RaftNode current() {
        return restarting ? null : current;
    }

    /// Returns the most recently started server, even during a restart.
    RaftNode node() {
        return Objects.requireNonNull(current, "the quorum has not started");
    }

    Route localLog() {
        var node = current();
        return node == null ? QuorumRuntime::refuse : node.log();
    }

    private static CompletableFuture<Long> refuse(Message entry) {
        return CompletableFuture.failedFuture(
                new QuorumUnavailableException("the metadata quorum is restarting on this node"));
    }

    @Override
    public void committed() {
        link.tellCommitted();
    }

    /// Ratis calls this while it holds its locks, so the check runs on another thread.
    @Override
    public void membershipChanged() {
        if (checking.compareAndSet(false, true)) {
            Thread.ofVirtual()
                    .name("quorum-membership")
                    .start(() -> {
                        checking.set(false);
                        lookAtMembership();
                    });
        }
    }

    private synchronized void lookAtMembership() {
        var node = current;
        if (node == null || closing) {
            return;
        }
        var membership = node.division().getRaftConf();
        addresses.membership(membership);
        if (!membership.getPreviousPeers().isEmpty()) {
            return; // A joint configuration: the change is still in progress.
        }
        try {
            directory.remember(
                    membership.getCurrentPeers().stream().map(Member::of).toList(),
                    membership.getAllPeers(RaftPeerRole.LISTENER).stream()
                            .map(Member::of)
                            .toList());
        } catch (IOException failed) {
            LOGGER.atWarn().setCause(failed).log("failed to persist the quorum membership");
        }
        boolean listens = membership.getPeer(node.id(), RaftPeerRole.LISTENER) != null;
        // A leader that restarted before its demotion is committed would leave the others in the
        // joint configuration. This check runs again after the commit.
        boolean committed =
                membership.getLogEntryIndex()
                        <= node.division().getRaftLog().getLastCommittedIndex();
        if (listens && committed && !node.division().getInfo().isListener()) {
            startOver(node);
        }
    }

    private void startOver(RaftNode node) {
        LOGGER.atInfo().log("this node is no longer a voter; restarting the quorum as an observer");
        restarting = true;
        try {
            node.close();
            current =
                    RaftNode.start(
                            config, directory, link, Objects.requireNonNull(outlets, "outlets"));
        } catch (IOException | RuntimeException failed) {
            failure.report(
                    "The metadata quorum failed to restart as an observer (%s): restart the node."
                            .formatted(failed.getMessage()));
        } finally {
            restarting = false;
        }
    }

    @Override
    public void ended(boolean dismissed) {
        if (closing || restarting) {
            return;
        }
        wasDismissed |= dismissed;
        Executor later =
                CompletableFuture.delayedExecutor(
                        dismissed ? 0 : REASON_MS,
                        TimeUnit.MILLISECONDS,
                        task -> Thread.ofVirtual().name("quorum-ended").start(task));
        later.execute(this::lookAtTheEnd);
    }

    private synchronized void lookAtTheEnd() {
        var node = current;
        if (node == null || closing || node.division().getInfo().isAlive()) {
            return;
        }
        var membership = node.division().getRaftConf();
        if (membership.getPeer(node.id(), RaftPeerRole.LISTENER) != null) {
            startOver(node);
        } else if (wasDismissed || membership.getPeer(node.id(), RaftPeerRole.FOLLOWER) == null) {
            failure.report("This node was removed from the cluster's metadata quorum.");
        } else {
            failure.report("The metadata quorum shut down unexpectedly: restart the node.");
        }
    }

    void close() throws IOException {
        closing = true;
        RaftNode node;
        synchronized (this) {
            node = current;
        }
        if (node != null) {
            node.close();
        }
    }
}
