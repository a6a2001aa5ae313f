package io.moldau.quorum;

import io.moldau.env.DurableFiles;
import io.moldau.env.HostPort;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.CommittedOffsets;
import io.moldau.metadata.CutListener;
import io.moldau.metadata.ImageListener;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.Role;
import io.moldau.metadata.StateCapture;
import io.moldau.metadata.SubmittedCommand;
import io.moldau.metadata.decision.BrokerOnlyPlacement;
import io.moldau.peer.PeerChannels;
import io.moldau.peer.PeerServer;
import io.moldau.quorum.common.LeadershipNotifier;
import io.moldau.quorum.common.PeerAddressRegistry;
import io.moldau.quorum.common.PeerIds;
import io.moldau.quorum.common.QuorumConfig;
import io.moldau.quorum.common.QuorumLeaderListener;
import io.moldau.quorum.divergence.DivergenceMonitor;
import io.moldau.quorum.progress.ProgressMonitor;
import io.moldau.quorum.progress.ProgressTracker.Sample;
import io.moldau.quorum.progress.StalledLeaderReplacer;
import io.moldau.quorum.ratis.QuorumDirectory;
import io.moldau.quorum.replication.RaftLink;
import io.moldau.quorum.submit.AppliedIndex;
import io.moldau.quorum.submit.CommandSubmitter;
import io.moldau.quorum.submit.CommitTimes;
import io.moldau.quorum.submit.EntryAppender;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.jspecify.annotations.Nullable;

/// This node's replica of the metadata quorum.
///
/// **Durability.** A command is applied, and its future completes, only after a majority of the
/// voters has synced it to disk (`FileChannel.force`). It therefore survives process crashes and
/// power failures. Concurrent commands share a log entry and its sync. Ratis syncs every write;
/// none of its settings that relax this is used.
///
/// **Replication.** Every node applies every command, so every node serves metadata from its own
/// memory. The voters commit the log, and one of them is the leader. A command may be submitted on
/// any node. An observer applies the offset commits of other nodes up to a quarter of a second
/// late, see `PacedEntries`.
public final class MetadataQuorum implements MetadataStore, AutoCloseable {
    private final QuorumConfig config;
    private final QuorumDirectory directory;
    private final PublishedState published = new PublishedState();
    private final QuorumFailure failure = new QuorumFailure();
    private final AppliedIndex applied = new AppliedIndex();
    private final LeadershipNotifier leadership = new LeadershipNotifier();
    private final RaftLink link;
    private final CommandSubmitter submitter;
    private final PeerAddressRegistry addresses =
            new PeerAddressRegistry(this::registeredAddress, this::nodeEpoch);
    private final QuorumRuntime runtime;
    private final QuorumMembership membership;
    private final ProgressMonitor progress;
    private volatile @Nullable QuorumPeerServices peers;
    private volatile @Nullable DivergenceMonitor divergence;

    MetadataQuorum(QuorumConfig config, QuorumDirectory directory) {
        this.config = config;
        this.directory = directory;
        this.submitter =
                new CommandSubmitter(
                        this::leaderAppender,
                        () -> image().featureLevel(),
                        config.timeouts().submitMs());
        this.link = new RaftLink(config.timeouts(), this::stalledMs, leadership);
        this.runtime = new QuorumRuntime(config, directory, link, failure, addresses);
        this.membership =
                new QuorumMembership(runtime, addresses, new MajorityCheck(this::barrierForAll));
        this.progress = new ProgressMonitor(config.nodeId(), config.dir(), this::sample);
        failure.listen(submitter::stop);
        failure.listen(applied::stop);
        leadership.listen((_, leaderId, _) -> onLeader(leaderId));
        directory
                .identity()
                .voters()
                .forEach(voter -> {
                    if (voter.address() != null) {
                        addresses.setInitialAddress(voter.peerId(), voter.address());
                    }
                });
    }

    /// Opens or creates this node's replica, and returns when it has applied all previously
    /// acknowledged commands. This waits indefinitely for a majority, so multiple voters must be
    /// started concurrently.
    ///
    /// @throws QuorumStartException if the data cannot be used or the thread was interrupted; the
    ///   message gives the cause and the remedy
    public static MetadataQuorum start(QuorumConfig config) {
        return start(config, _ -> {});
    }

    /// @param onOpened receives the quorum before the wait, when its members can be read
    public static MetadataQuorum start(QuorumConfig config, Consumer<MetadataQuorum> onOpened) {
        return QuorumStartup.start(config, DurableFiles::sync, onOpened);
    }

    /// Starts Ratis, after which this node participates in the quorum.
    void open() throws IOException {
        var context =
                new StateMachineContext(
                        published,
                        failure,
                        submitter,
                        applied,
                        leadership,
                        link.observers(),
                        runtime);
        if (config.server() != null && config.channels() != null) {
            openTo(config.server(), config.channels());
        }
        addresses.onReplaying();
        runtime.start(context);
        var replacer =
                new StalledLeaderReplacer(
                        config.timeouts().stallMs(),
                        this::votersToPoll,
                        successor -> QuorumElections.replace(runtime.node(), successor));
        progress.start(sampled -> {
            replacer.onProgress(sampled);
            var monitor = divergence;
            if (monitor != null) {
                monitor.tick();
            }
        });
    }

    private CompletableFuture<?> barrierForAll() {
        return submitter.urgentBarrier().thenRun(link.observers()::sendToAll);
    }

    private Sample sample() {
        var node = runtime.current();
        return node == null
                ? Sample.NOT_RUNNING
                : node.sample(applied.finished(), submitter.hasPendingBatches());
    }

    private List<StalledLeaderReplacer.Voter> votersToPoll() {
        var node = runtime.node();
        var services = peers;
        var voters =
                node.division().getRaftConf().getCurrentPeers().stream()
                        .map(RaftPeer::getId)
                        .toList();
        if (services == null || !voters.contains(node.id())) {
            return List.of();
        }
        return voters.stream()
                .<StalledLeaderReplacer.Voter>map(voter ->
                        voter.equals(node.id())
                                ? progress::report
                                : () -> services.fetchProgress(voter))
                .toList();
    }

    private void onLeader(int leaderId) {
        var services = peers;
        if (services != null && leaderId == config.nodeId()) {
            services.stopForwarding();
        }
        submitter.pump();
    }

    void onCaughtUp() {
        addresses.onReplayed();
        link.onCaughtUp();
    }

    /// Reports a fatal error, which also ends the wait in [#start].
    public void fail(String reason) {
        failure.report(reason);
    }

    CompletableFuture<Outcome> firstCommand() {
        return submit(new MetadataCommand.SetClusterId(directory.identity().cluster()));
    }

    /// Connects a single-node quorum to the inter-node port, so that other nodes can join. The
    /// caller owns the server and the channels and closes them after the quorum.
    public void openTo(PeerServer server, PeerChannels channels) {
        if (peers != null) {
            throw new IllegalStateException("the quorum is already open to other nodes");
        }
        peers =
                new QuorumPeerServices(
                        server,
                        channels,
                        addresses,
                        link,
                        config.guard(),
                        directory.identity().cluster(),
                        config.address(),
                        runtime::localLog,
                        this::statusIfRunning,
                        progress);
        divergence =
                new DivergenceMonitor(
                        directory.identity().cluster(),
                        new RatisMember(runtime, failure, config.dir()),
                        server,
                        member -> channels.to(addresses.of(RaftPeerId.valueOf(member))));
    }

    private @Nullable EntryAppender leaderAppender() {
        var node = runtime.current();
        var leader = node == null ? null : node.leader();
        if (node == null || leader == null) {
            return null;
        }
        if (leader.equals(node.id())) {
            return node.isReadyLeader() ? node.log() : null;
        }
        var services = peers;
        return services == null ? null : services.appenderTo(leader);
    }

    /// Returns the peer's registered address, if its node's latest registration has the same
    /// directory id.
    private @Nullable HostPort registeredAddress(RaftPeerId peer) {
        var node = image().node(PeerIds.nodeId(peer));
        var address = node == null ? null : node.clusterAddress();
        return address == null || !PeerIds.directoryId(peer).equals(node.directoryId())
                ? null
                : address;
    }

    private long nodeEpoch(RaftPeerId peer) {
        var node = image().node(PeerIds.nodeId(peer));
        return node == null ? -1 : node.nodeEpoch();
    }

    /// Replicates and applies `command`. Concurrent commands share one log entry. This node's
    /// commands are applied once each and in submission order, regardless of leader changes. The
    /// exception is that elections and changes of a node's state may overtake other commands.
    ///
    /// The future completes on the apply thread, so dependent actions must be short or run on
    /// another executor. On completion the command is durable and its effect is visible in this
    /// node's [#image()] and [#offsets()]. The future fails with `QuorumUnavailableException` if
    /// the command is not applied within 10 s.
    @Override
    public CompletableFuture<Outcome> submit(Role role, MetadataCommand command) {
        return BrokerOnlyPlacement.submit(
                command,
                image(),
                placed -> submitter.submit(SubmittedCommand.at(image(), role, placed)));
    }

    /// Completes when [#image()] includes everything that any node acknowledged before this call.
    /// This costs one log entry, which concurrent callers share.
    ///
    /// @return the index up to which this node has applied the log
    public CompletableFuture<Long> readBarrier() {
        return submitter.barrier().thenApply(_ -> appliedIndex());
    }

    /// A [#readBarrier()] for the step before an urgent command. It may overtake other commands.
    public CompletableFuture<?> urgentBarrier() {
        return submitter.urgentBarrier();
    }

    /// A [#readBarrier()] that is skipped in a single-node cluster, whose image is always current.
    @Override
    public CompletableFuture<?> barrier() {
        return image().nodes().size() <= 1
                ? CompletableFuture.completedFuture(null)
                : readBarrier();
    }

    @Override
    public boolean hasLeader() {
        return leaderId().isPresent();
    }

    @Override
    public long failoverMs() {
        return config.timeouts().failoverMs();
    }

    /// Returns the latest image. It is never `null` and always has a cluster id.
    @Override
    public ClusterImage image() {
        return published.image();
    }

    @Override
    public CommittedOffsets offsets() {
        return published.offsets();
    }

    @Override
    public @Nullable StateCapture capture() {
        return ((QuorumStateMachine) runtime.node().division().getStateMachine()).capture();
    }

    /// Returns the last image that the node's previous process had stored, and releases it. The
    /// image is empty if this node has not applied that entry, as after receiving a snapshot.
    public ClusterImage takeFormerImage() {
        return published.takeFormerImage();
    }

    /// Passes the current image to `begin` and registers `listener` for every later image. No image
    /// is published on this node while `begin` runs.
    public void follow(Consumer<ClusterImage> begin, ImageListener listener) {
        published.follow(begin, listener);
    }

    /// Registers a listener for later images.
    public void onPublished(ImageListener listener) {
        published.listen(listener);
    }

    /// Sets the only listener for the beginnings of backups.
    public void onCut(CutListener listener) {
        published.listenForCuts(listener);
    }

    /// Completes, on the apply thread, when this node has applied the entry at `index`.
    public CompletableFuture<Void> applied(long index) {
        return applied.await(index);
    }

    public long appliedIndex() {
        return applied.reached();
    }

    /// Returns for how long this node's metadata log or state machine has made no progress although
    /// work is waiting, or 0. The resolution is 100 ms, and a pause of the whole process does not
    /// count. Never blocks, and may be called from any thread.
    public long stalledMs() {
        return progress.stalledMs();
    }

    /// Returns the index of the last entry that this node knows to be committed.
    public long committedIndex() {
        return runtime.node().division().getRaftLog().getLastCommittedIndex();
    }

    /// Returns the leader as this node knows it.
    public OptionalInt leaderId() {
        var leader = runtime.node().leader();
        return leader == null ? OptionalInt.empty() : OptionalInt.of(PeerIds.nodeId(leader));
    }

    /// Returns true if this node is the leader and has applied all entries that earlier leaders
    /// committed.
    public boolean isLeader() {
        return runtime.node().isReadyLeader();
    }

    /// Returns this node's role if it [is the leader][#isLeader()]. Call this before reading the
    /// image from which a command is derived.
    public Optional<Role.Controller> controllerRole() {
        // In the other order, the term could be that of this node's successor.
        long term = term();
        return isLeader() ? Optional.of(new Role.Controller(term)) : Optional.empty();
    }

    /// Returns the current Raft term.
    public long term() {
        return runtime.node().division().getInfo().getCurrentTerm();
    }

    /// Registers a listener for leader changes. It is also notified of the current leader.
    public void onLeaderChanged(QuorumLeaderListener listener) {
        leadership.listen(listener);
    }

    public QuorumMembership membership() {
        return membership;
    }

    /// Starts an election immediately. A voter calls this when a refused connection shows that the
    /// process of the given leader has terminated. The election needs a majority as usual, but it
    /// deposes the leader if that is still alive. Does nothing if this node is not a voter, is
    /// stalled or already follows another leader. Does not block.
    ///
    /// @return a future that completes when the election has started or was refused
    public CompletableFuture<Void> forceElection(int failedLeaderId) {
        return QuorumElections.force(runtime.node(), failedLeaderId);
    }

    /// Fetches the log end offsets of the other voters. Completes within
    /// [ElectionOrder#STATUS_TIMEOUT_MS] with the milliseconds that this node must wait before it
    /// starts an election to replace the failed leader, or with an empty value if this node is not
    /// a voter.
    public CompletableFuture<OptionalLong> electionDelayMs(int failedLeaderId) {
        var services = peers;
        return services == null
                ? CompletableFuture.completedFuture(OptionalLong.empty())
                : ElectionOrder.delayMs(
                        runtime.node().division(), failedLeaderId, services::fetchStatus);
    }

    /// Transfers leadership to another live voter before this node shuts down, if this node is the
    /// leader. Takes at most half a second. [#close()] does this too, but later in the shutdown.
    public CompletableFuture<Void> transferLeadership() {
        return QuorumElections.transferLeadership(runtime.node());
    }

    /// Returns the inter-node address of a quorum member or a registered node.
    ///
    /// @throws NoSuchElementException if the address is unknown
    public HostPort addressOf(int nodeId) {
        var node = image().node(nodeId);
        if (node != null && node.clusterAddress() != null) {
            // The node may have announced a new address, and not have registered it yet.
            var current = addresses.find(PeerIds.of(nodeId, node.directoryId()));
            return current == null ? node.clusterAddress() : current;
        }
        var members = runtime.node().division().getRaftConf();
        var id =
                Stream.of(RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)
                        .flatMap(role -> members.getAllPeers(role).stream())
                        .map(RaftPeer::getId)
                        .filter(peer -> PeerIds.nodeId(peer) == nodeId)
                        .findFirst();
        return addresses.of(id.orElseThrow());
    }

    /// Returns the leader's view of the quorum, or this node's view if no leader responds.
    public CompletableFuture<QuorumStatus> describe() {
        var services = peers;
        var node = runtime.node();
        var leader = node.leader();
        if (services == null || leader == null || leader.equals(node.id())) {
            return CompletableFuture.completedFuture(status());
        }
        try {
            return services.fetchStatus(leader).exceptionally(_ -> status());
        } catch (NoSuchElementException unknownAddress) {
            return CompletableFuture.completedFuture(status());
        }
    }

    /// Returns this node's view of the quorum. Only the leader has complete information about the
    /// other members.
    public QuorumStatus status() {
        return QuorumStatusReader.of(runtime, link.observers(), System.currentTimeMillis());
    }

    /// Returns the highest commit index that each member has reported, by directory id. A member
    /// commits only entries that it has synced.
    public Map<Uuid, Long> commitIndexes() {
        return QuorumStatusReader.commitsByDirectory(runtime.node().division());
    }

    /// Describes a difference between the nodes' metadata for which no side has a majority.
    public Optional<String> divergence() {
        return Optional.ofNullable(divergence).flatMap(DivergenceMonitor::problem);
    }

    /// Returns the commit latency totals of this node's batches.
    public CommitTimes.Reading commitTimes() {
        return submitter.commitTimes().read();
    }

    /// Other nodes send requests as soon as the port is open, which may be before Ratis has
    /// started.
    private Optional<QuorumStatus> statusIfRunning() {
        return Optional.ofNullable(runtime.current()).map(_ -> status());
    }

    /// Returns the quorum's fatal error, if there is one.
    Optional<String> failureReason() {
        return failure.reason();
    }

    /// Registers a listener for the quorum's fatal error, which it receives as a one-sentence
    /// message. The process must then stop, because the metadata can no longer change. The listener
    /// is called immediately if the error has already occurred.
    public void onFailure(Consumer<String> fatal) {
        failure.listen(fatal);
    }

    /// Stops without a snapshot; everything acknowledged is already durable. If this node is the
    /// leader, it transfers leadership first.
    @Override
    public void close() {
        if (runtime.current() != null) {
            transferLeadership().join();
        }
        failure.markClosing();
        progress.close();
        submitter.stop("the metadata quorum is closed");
        applied.stop("the metadata quorum is closed");
        var services = peers;
        if (services != null) {
            services.close();
        }
        try (directory) {
            runtime.close();
        } catch (IOException failed) {
            throw new UncheckedIOException("failed to close the metadata quorum", failed);
        }
    }
}
