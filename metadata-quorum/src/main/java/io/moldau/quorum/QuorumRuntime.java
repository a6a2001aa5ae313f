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
final class QuorumRuntime implements StateMachineContext.LifecycleListener {
    private static final Logger LOGGER = LoggerFactory.getLogger(QuorumRuntime.class);

    /// Ratis reports the reason for a shutdown only after the shutdown has completed.
    private static final long SHUTDOWN_REASON_DELAY_MS = 2_500;

    private final QuorumConfig config;
    private final QuorumDirectory directory;
    private final RaftLink link;
    private final QuorumFailure failure;
    private final PeerAddressRegistry addresses;
    private final AtomicBoolean checking = new AtomicBoolean();
    private @Nullable StateMachineContext context;
    private volatile @Nullable RaftNode current;
    private volatile boolean closing;
    private volatile boolean restarting;
    private volatile boolean wasRemoved;

    QuorumRuntime(
            QuorumConfig config,
            QuorumDirectory directory,
            RaftLink link,
            QuorumFailure failure,
            PeerAddressRegistry addresses) {
        this.config = config;
        this.directory = directory;
        this.link = link;
        this.failure = failure;
        this.addresses = addresses;
    }

    synchronized void start(StateMachineContext initialContext) throws IOException {
        context = initialContext;
        current = RaftNode.start(config, directory, link, initialContext);
        onMembershipChanged();
    }

    /// Returns `null` before the start and during a restart.
    @Nullable RaftNode current() {
        return restarting ? null : current;
    }

    /// Returns the most recently started server, even during a restart.
    RaftNode node() {
        return Objects.requireNonNull(current, "the quorum has not started");
    }

    EntryAppender localLog() {
        var node = current();
        return node == null ? QuorumRuntime::reject : node.log();
    }

    private static CompletableFuture<Long> reject(Message entry) {
        return CompletableFuture.failedFuture(
                new QuorumUnavailableException("the metadata quorum is restarting on this node"));
    }

    @Override
    public void onCommitted() {
        link.broadcastCommitIndex();
    }

    /// Ratis calls this while it holds its locks, so the check runs on another thread.
    @Override
    public void onMembershipChanged() {
        if (checking.compareAndSet(false, true)) {
            Thread.ofPlatform() // It writes a file, which would block a virtual thread's carrier.
                    .name("quorum-membership")
                    .daemon(true)
                    .start(() -> {
                        checking.set(false);
                        checkMembership();
                    });
        }
    }

    private synchronized void checkMembership() {
        var node = current;
        if (node == null || closing) {
            return;
        }
        var membership = node.division().getRaftConf();
        addresses.setMembership(membership);
        if (!membership.getPreviousPeers().isEmpty()) {
            return; // A joint configuration: the change is still in progress.
        }
        try {
            directory.persistMembers(
                    membership.getCurrentPeers().stream().map(QuorumMember::of).toList(),
                    membership.getAllPeers(RaftPeerRole.LISTENER).stream()
                            .map(QuorumMember::of)
                            .toList());
        } catch (IOException failed) {
            LOGGER.atWarn().setCause(failed).log("failed to persist the quorum membership");
        }
        boolean isObserver = membership.getPeer(node.id(), RaftPeerRole.LISTENER) != null;
        // A leader that restarted before its demotion is committed would leave the others in the
        // joint configuration. This check runs again after the commit.
        boolean committed =
                membership.getLogEntryIndex()
                        <= node.division().getRaftLog().getLastCommittedIndex();
        if (isObserver && committed && !node.division().getInfo().isListener()) {
            restart(node);
        }
    }

    private void restart(RaftNode node) {
        LOGGER.atInfo().log("this node is no longer a voter; restarting the quorum as an observer");
        restarting = true;
        try {
            node.close();
            current =
                    RaftNode.start(
                            config, directory, link, Objects.requireNonNull(context, "outlets"));
        } catch (IOException | RuntimeException failed) {
            failure.report(
                    "The metadata quorum failed to restart as an observer (%s): restart the node."
                            .formatted(failed.getMessage()));
        } finally {
            restarting = false;
        }
    }

    @Override
    public void onShutdown(boolean removed) {
        if (closing || restarting) {
            return;
        }
        wasRemoved |= removed;
        Executor delayed =
                CompletableFuture.delayedExecutor(
                        removed ? 0 : SHUTDOWN_REASON_DELAY_MS,
                        TimeUnit.MILLISECONDS,
                        task -> Thread.ofPlatform().name("quorum-ended").daemon(true).start(task));
        delayed.execute(this::checkShutdown);
    }

    private synchronized void checkShutdown() {
        var node = current;
        if (node == null || closing || node.division().getInfo().isAlive()) {
            return;
        }
        var membership = node.division().getRaftConf();
        if (membership.getPeer(node.id(), RaftPeerRole.LISTENER) != null) {
            restart(node);
        } else if (wasRemoved || membership.getPeer(node.id(), RaftPeerRole.FOLLOWER) == null) {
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
