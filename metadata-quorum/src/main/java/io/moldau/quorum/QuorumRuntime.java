package io.moldau.quorum;

import io.moldau.quorum.common.PeerAddressRegistry;
import io.moldau.quorum.common.QuorumConfig;
import io.moldau.quorum.common.QuorumMember;
import io.moldau.quorum.common.QuorumUnavailableException;
import io.moldau.quorum.ratis.QuorumDirectory;
import io.moldau.quorum.replication.RaftLink;
import io.moldau.quorum.submit.EntryAppender;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Manages the Ratis server of this process, and reacts to changes of its membership.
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
    private volatile @Nullable RaftNode current;
    private volatile List<RaftPeer> committedVoters = List.of();
    private volatile boolean closing;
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

    synchronized void start(StateMachineContext context) throws IOException {
        current = RaftNode.start(config, directory, link, context);
        onMembershipChanged();
    }

    /// Returns `null` before the start.
    @Nullable RaftNode current() {
        return current;
    }

    RaftNode node() {
        return Objects.requireNonNull(current, "the quorum has not started");
    }

    EntryAppender localLog() {
        var node = current();
        return node == null ? QuorumRuntime::reject : node.log();
    }

    private static CompletableFuture<Long> reject(Message entry) {
        return CompletableFuture.failedFuture(
                new QuorumUnavailableException("the metadata quorum is starting on this node"));
    }

    @Override
    public void onCommitted() {
        link.broadcastCommitIndex();
    }

    /// Returns the voters after the last completed change that this node has applied; empty if it
    /// has applied none.
    List<RaftPeer> committedVoters() {
        return committedVoters;
    }

    @Override
    public void onMembershipCommitted(RaftConfigurationProto membership) {
        boolean isJoint = membership.getOldPeersCount() > 0;
        committedVoters =
                ProtoUtils.toRaftPeers(
                        isJoint ? membership.getOldPeersList() : membership.getPeersList());
        onMembershipChanged();
    }

    /// The caller may hold Ratis's locks, so the check runs on another thread.
    private void onMembershipChanged() {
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
        // This check runs again after the commit.
        if (!node.isChangingMembers()
                && node.division().getInfo().isLeader()
                && membership.getPeer(node.id(), RaftPeerRole.LISTENER) != null) {
            LOGGER.atInfo().log(
                    "this node is no longer a voter; giving up the quorum's leadership");
            var _ = QuorumElections.transferLeadership(node).thenRunAsync(node::stepDown);
        }
    }

    @Override
    public void onShutdown(boolean removed) {
        if (closing) {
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
        if (wasRemoved
                || membership.getPeer(node.id(), RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)
                        == null) {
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
