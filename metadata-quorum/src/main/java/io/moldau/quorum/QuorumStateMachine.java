package io.moldau.quorum;

import static io.moldau.env.Invariant.check;

import io.moldau.metadata.Outcome;
import io.moldau.metadata.StateCapture;
import io.moldau.metadata.decision.FeatureLevelException;
import io.moldau.metadata.machine.MetadataState;
import io.moldau.quorum.common.LeadershipNotifier;
import io.moldau.quorum.common.PeerIds;
import io.moldau.quorum.durability.CommittedEntries;
import io.moldau.quorum.durability.RaftStorageSync;
import io.moldau.quorum.ratis.QuorumDirectory;
import io.moldau.quorum.ratis.QuorumDirectory.Restored;
import io.moldau.quorum.ratis.QuorumDirectory.SnapshotFile;
import io.moldau.quorum.replication.UnwrittenEntries;
import io.moldau.quorum.snapshot.SnapshotFiles;
import io.moldau.quorum.snapshot.SnapshotFiles.CapturedState;
import io.moldau.quorum.snapshot.SnapshotSchedule;
import io.moldau.quorum.snapshot.SnapshotStorage;
import io.moldau.quorum.snapshot.SnapshotWriter;
import io.moldau.quorum.submit.AppliedBatches;
import io.moldau.quorum.submit.Submission;
import io.moldau.quorum.submit.SubmissionBatch;
import io.moldau.quorum.submit.SubmissionBatch.Part;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Adapts [MetadataState] to Ratis: applies committed log entries and publishes the resulting
/// images.
///
/// [#applyTransaction], [#takeSnapshot], [#notifyTermIndexUpdated] and [#reinitialize] run on
/// Ratis's single apply thread. On an observer, the state can be ahead of what Ratis has applied,
/// see [#applyUnwritten].
final class QuorumStateMachine extends BaseStateMachine implements CommittedEntries.History {
    private static final Logger LOGGER = LoggerFactory.getLogger(QuorumStateMachine.class);
    private static final long SNAPSHOT_TIMEOUT_MS = 10_000;
    private static final long REPLACEMENT_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long STATE_LOCK_WAIT_MS = 100;
    private static final long CAPTURE_WAIT_MS = 5_000;
    private static final Outcome BARRIER_OUTCOME = new Outcome.Done();

    private record Completion(Submission submission, Outcome outcome) {}

    /// @param state completes with null if the index has been passed
    private record CaptureRequest(long index, CompletableFuture<@Nullable CapturedState> state) {}

    private final @Nullable SnapshotFile restoredFrom;
    private final long appliedBeforeStart;

    /// The last index that the previous process had stored.
    private final long storedIndex;

    private final StateMachineContext context;
    private final QuorumDirectory directory;
    private final RaftStorageSync storageSync;
    private final SnapshotStorage storage = new SnapshotStorage(this::replaceCorruptSnapshot);
    private final ClientId snapshotClient = ClientId.randomId();
    private final AtomicLong purgeRequests = new AtomicLong();
    private final SnapshotSchedule schedule;

    /// Held by the apply thread while it uses the state, so that other threads can capture it.
    private final ReentrantLock stateLock = new ReentrantLock();

    private final UnwrittenEntries unwritten = new UnwrittenEntries(this::lockAndApplyUnwritten);

    /// True if a snapshot is due, but the state has entries that the log lacks.
    private volatile boolean snapshotAwaitsLog;

    /// The last entry that the state includes.
    private TermIndex position = getLastAppliedTermIndex();

    private long nextReplacementNanos = System.nanoTime();
    private MetadataState state;
    private AppliedBatches appliedBatches;

    /// The last index that Ratis knows as that of a snapshot. It must not decrease.
    private long purgeIndex = -1;

    private @Nullable CaptureRequest captureRequest;

    /// The writer of the last snapshot, until Ratis has been given its result.
    private volatile @Nullable SnapshotWriter snapshotWriter;

    /// @param snapshotThreshold see `QuorumConfig`
    QuorumStateMachine(
            Restored restored,
            StateMachineContext context,
            QuorumDirectory directory,
            int snapshotThreshold)
            throws IOException {
        this.schedule = new SnapshotSchedule(snapshotThreshold);
        this.directory = directory;
        this.storageSync = directory.storageSync();
        this.state = restored.content().state();
        this.appliedBatches = restored.content().appliedBatches();
        this.restoredFrom = restored.snapshot();
        this.appliedBeforeStart = directory.identity().syncedIndex().orElse(-1);
        this.storedIndex =
                directory.identity().voters().isEmpty()
                        ? -1
                        : Math.max(
                                directory.lastLogIndex(),
                                restoredFrom == null ? -1 : restoredFrom.index());
        this.context = context;
    }

    @Override
    public long appliedBeforeStart() {
        return appliedBeforeStart;
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId groupId, RaftStorage raftStorage)
            throws IOException {
        super.initialize(server, groupId, raftStorage);
        getLifeCycle().startAndTransition(() -> storage.init(raftStorage), IOException.class);
        directory.onFormatted();
        if (restoredFrom != null) {
            position = TermIndex.valueOf(restoredFrom.term(), restoredFrom.index());
            purgeIndex = position.getIndex();
            setLastAppliedTermIndex(position);
            context.applied().reached(restoredFrom.index());
            keepFormerImage();
        }
        context.published().publish(state);
    }

    @Override
    public SnapshotStorage getStateMachineStorage() {
        return storage;
    }

    /// Ratis calls this on its log writer thread before each sync of the log, and acknowledges the
    /// entries only after both.
    @Override
    public CompletableFuture<Void> flush(long logIndex) {
        try {
            storageSync.beforeLogSync();
            return CompletableFuture.completedFuture(null);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    @Override
    public TransactionContext startTransaction(RaftClientRequest request) {
        return TransactionContext.newBuilder()
                .setStateMachine(this)
                .setClientRequest(request)
                .build();
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        var entry = transaction.getLogEntry();
        context.observers()
                .onCommitted(entry.getIndex(), entry.getStateMachineLogEntry().getLogData());
        stateLock.lock();
        try {
            markWritten(entry);
            if (entry.getIndex() > position.getIndex()) {
                applyEntry(entry);
            } else {
                publish();
            }
            maybeStartSnapshot();
            applyUnwritten();
        } finally {
            stateLock.unlock();
        }
        return CompletableFuture.completedFuture(Message.EMPTY);
    }

    /// Applies committed `PacedEntries` before they are written, on another thread and as soon as
    /// the entries before them are applied. A crash loses nothing that the node would miss: it
    /// catches up with the leader before it serves clients. Does not block.
    ///
    /// @return false if the entries must be written now instead
    boolean applyUnwritten(List<LogEntryProto> committed) {
        if (snapshotAwaitsLog) {
            return false;
        }
        unwritten.add(committed);
        return true;
    }

    private void lockAndApplyUnwritten() {
        stateLock.lock();
        try {
            applyUnwritten();
        } finally {
            stateLock.unlock();
        }
    }

    private void applyUnwritten() {
        for (var next = unwritten.pollAfter(position.getIndex());
                next != null;
                next = unwritten.pollAfter(position.getIndex())) {
            applyEntry(next);
        }
    }

    private boolean isAheadOfLog() {
        return position.getIndex() > getLastAppliedTermIndex().getIndex();
    }

    private void applyEntry(LogEntryProto entry) {
        var content = entry.getStateMachineLogEntry().getLogData();
        try {
            context.applied().onApplyStarted(entry.getIndex());
            apply(content, entry);
            context.applied().onApplyFinished();
        } catch (FeatureLevelException tooOld) {
            context.failure().report(String.valueOf(tooOld.getMessage()));
            throw tooOld;
        } catch (RuntimeException | Error failure) {
            // Continuing would make this node's state diverge from the other nodes.
            context.failure()
                    .report(
                            "The metadata log entry at index %s cannot be applied: %s."
                                    .formatted(entry.getIndex(), failure));
            throw failure;
        }
        schedule.onApplied(content.size());
        serveCaptureRequest();
    }

    /// Completes the submissions' futures only after the whole entry has been published.
    private void apply(ByteString content, LogEntryProto entry) {
        var parts = SubmissionBatch.parts(content);
        var accepted = new BitSet(parts.size());
        var completions = new ArrayList<Completion>();
        long attemptBefore = state.image().backups().attemptNumber();
        for (int i = 0; i < parts.size(); i++) {
            var part = parts.get(i);
            if (appliedBatches.tryAdvance(part.submitter(), part.sequence())) {
                accepted.set(i);
                applyBatch(part, entry.getTerm(), completions);
            }
        }
        markApplied(entry);
        if (state.image().backups().attemptNumber() > attemptBefore) {
            context.published().onCut(state);
        }
        for (var completion : completions) {
            completion.submission().future().complete(completion.outcome());
        }
        for (int i = 0; i < parts.size(); i++) {
            context.submitter().onApplied(parts.get(i), accepted.get(i), appliedBatches);
        }
    }

    /// The submitter also applies the decoded commands, because they can differ from its own: the
    /// encoding sorts some lists, and replaces unpaired surrogates in strings.
    private void applyBatch(Part part, long term, List<Completion> completions) {
        var own = context.submitter().localBatch(part.submitter(), part.sequence());
        if (own == null) {
            part.commands().forEach(command -> state.apply(command, term));
            return;
        }
        var commands = part.commands().iterator();
        for (var submission : own.submissions()) {
            var outcome =
                    submission.command() == null
                            ? BARRIER_OUTCOME
                            : state.apply(commands.next(), term);
            completions.add(new Completion(submission, outcome));
        }
    }

    /// Records that Ratis has passed an entry, which is therefore in the log.
    private void markWritten(LogEntryProto entry) {
        var before = getLastAppliedTermIndex();
        check(
                entry.getIndex() > before.getIndex(),
                "log entry %s applied after entry %s",
                entry.getIndex(),
                before.getIndex());
        check(
                entry.getTerm() >= before.getTerm(),
                "term decreased from %s to %s at log entry %s",
                before.getTerm(),
                entry.getTerm(),
                entry.getIndex());
        check(
                entry.getIndex() != position.getIndex() || entry.getTerm() == position.getTerm(),
                "log entry %s has term %s, but was applied with term %s",
                entry.getIndex(),
                entry.getTerm(),
                position.getTerm());
        updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
        directory.onApplied(entry.getIndex());
    }

    private void markApplied(LogEntryProto entry) {
        position = TermIndex.valueOf(entry);
        publish();
        keepFormerImage();
        context.applied().reached(entry.getIndex());
    }

    private void keepFormerImage() {
        if (position.getIndex() == storedIndex) {
            context.published().setFormerImage(state.image());
        }
    }

    /// The image's index does not count unwritten entries, because files that store it are
    /// discarded if the log does not reach it.
    private void publish() {
        state.advanceTo(getLastAppliedTermIndex().getIndex());
        context.published().publish(state);
    }

    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        context.observers().onCommitted(index, null);
        stateLock.lock();
        try {
            super.notifyTermIndexUpdated(term, index);
            if (index > position.getIndex()) {
                position = TermIndex.valueOf(term, index);
                keepFormerImage();
            }
            serveCaptureRequest();
            applyUnwritten();
        } finally {
            stateLock.unlock();
        }
        context.applied().reached(index);
        directory.onApplied(index);
        context.lifecycle().onCommitted();
    }

    /// Captures the state after the entry at `index`, for one caller at a time, who must close it.
    ///
    /// @return null if a later entry has been applied, or that one is not applied within `waitMs`
    @Nullable CapturedState captureAt(long index, long waitMs) throws InterruptedException {
        var request = new CaptureRequest(index, new CompletableFuture<>());
        if (!stateLock.tryLock(waitMs, TimeUnit.MILLISECONDS)) {
            return null;
        }
        try {
            captureRequest = request;
            serveCaptureRequest();
        } finally {
            stateLock.unlock();
        }
        return request.state().completeOnTimeout(null, waitMs, TimeUnit.MILLISECONDS).join();
    }

    /// See [io.moldau.metadata.MetadataStore#capture()].
    @Nullable StateCapture capture() {
        try {
            if (!stateLock.tryLock(CAPTURE_WAIT_MS, TimeUnit.MILLISECONDS)) {
                return null;
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return null;
        }
        try {
            return new StateCapture(state.image(), state.offsetTable().capture());
        } finally {
            stateLock.unlock();
        }
    }

    private void serveCaptureRequest() {
        var request = captureRequest;
        if (request == null || position.getIndex() < request.index()) {
            return;
        }
        captureRequest = null;
        boolean isAtIndex = position.getIndex() == request.index();
        var captured = isAtIndex ? CapturedState.of(state, appliedBatches) : null;
        if (!request.state().complete(captured) && captured != null) {
            captured.close();
        }
    }

    /// Starts to write a snapshot in the background if enough entries or bytes have been applied
    /// since the last one was started.
    private void maybeStartSnapshot() {
        if (!schedule.isDue(storage.latestBytes())) {
            return;
        }
        var previous = snapshotWriter;
        if (previous != null && !previous.isDone()) {
            return;
        }
        if (previous != null && previous.written() != null) {
            requestPurge(); // Ratis rejects the request while it starts, and may time it out.
            return;
        }
        snapshotAwaitsLog = isAheadOfLog();
        if (!snapshotAwaitsLog) {
            startSnapshot(_ -> requestPurge());
        }
    }

    /// Starts to write a snapshot in place of a corrupt one, unless one is being written or an
    /// attempt has failed recently. This does not wait for another entry, because the follower that
    /// needs the snapshot may be needed to commit it.
    private void replaceCorruptSnapshot() throws InterruptedException {
        if (!stateLock.tryLock(STATE_LOCK_WAIT_MS, TimeUnit.MILLISECONDS)) {
            return;
        }
        try {
            var previous = snapshotWriter;
            if (storage.isLatestCorrupt()
                    && !isAheadOfLog()
                    && (previous == null || previous.isDone())
                    && System.nanoTime() - nextReplacementNanos >= 0) {
                nextReplacementNanos = System.nanoTime() + REPLACEMENT_INTERVAL_NANOS;
                startSnapshot(written -> {
                    storage.updateLatestSnapshot(written);
                    LOGGER.atInfo()
                            .addKeyValue("index", written.getIndex())
                            .log("replaced the corrupt metadata snapshot");
                });
            }
        } finally {
            stateLock.unlock();
        }
    }

    private void startSnapshot(Consumer<SingleFileSnapshotInfo> onWritten) {
        schedule.onSnapshot();
        snapshotAwaitsLog = false;
        var lastApplied = getLastAppliedTermIndex();
        state.advanceTo(lastApplied.getIndex());
        var writer = new SnapshotWriter(storage, storageSync);
        writer.start(CapturedState.of(state, appliedBatches), lastApplied, onWritten);
        snapshotWriter = writer;
    }

    /// Makes Ratis call [#takeSnapshot], after which it purges the log.
    private void requestPurge() {
        var server = getServer().join();
        var request =
                SnapshotManagementRequest.newCreate(
                        snapshotClient,
                        server.getId(),
                        getGroupId(),
                        purgeRequests.incrementAndGet(),
                        SNAPSHOT_TIMEOUT_MS,
                        1);
        var _ =
                server.snapshotManagementAsync(request)
                        .exceptionally(failure -> {
                            LOGGER.atDebug()
                                    .setCause(failure)
                                    .log("failed to request a purge of the metadata log");
                            return null;
                        });
    }

    /// Writes nothing: gives Ratis the snapshot that has been written in the background.
    ///
    /// @return the index up to which Ratis purges the log
    @Override
    public long takeSnapshot() {
        stateLock.lock();
        try {
            var writer = snapshotWriter;
            if (writer != null && writer.isDone() && writer.written() != null) {
                storage.updateLatestSnapshot(writer.written());
                long tail = schedule.tailEntries(storage.latestBytes());
                purgeIndex = Math.max(purgeIndex, writer.written().getIndex() - tail);
                snapshotWriter = null;
                maybeStartSnapshot();
            }
            return purgeIndex;
        } finally {
            stateLock.unlock();
        }
    }

    private void cancelSnapshot() {
        var writer = snapshotWriter;
        if (writer != null) {
            writer.cancel();
        }
    }

    /// Called before a snapshot from the leader is installed.
    @Override
    public void pause() {
        cancelSnapshot(); // Ratis is about to replace the directory.
        getLifeCycle().transition(LifeCycle.State.PAUSING);
        getLifeCycle().transition(LifeCycle.State.PAUSED);
    }

    /// Loads the snapshot that the leader sent because it has purged the entries that this node
    /// needs.
    @Override
    public void reinitialize() throws IOException {
        stateLock.lock();
        try {
            loadReceivedSnapshot();
        } finally {
            stateLock.unlock();
        }
    }

    private void loadReceivedSnapshot() throws IOException {
        cancelSnapshot();
        snapshotWriter = null;
        schedule.onSnapshot();
        snapshotAwaitsLog = false;
        var latest = storage.loadLatestSnapshot();
        if (latest == null) {
            throw new IOException("the snapshot received from the leader is missing");
        }
        var content = SnapshotFiles.syncAndRead(latest.getFile().getPath(), storageSync.syncer());
        storageSync.sync();
        var lastApplied = latest.getTermIndex();
        boolean isStateNewer = isAheadOfLog() && position.getIndex() >= lastApplied.getIndex();
        if (!isStateNewer) {
            state = content.state();
            appliedBatches = content.appliedBatches();
            position = lastApplied;
        }
        purgeIndex = lastApplied.getIndex();
        setLastAppliedTermIndex(lastApplied);
        LOGGER.atInfo()
                .addKeyValue("index", lastApplied.getIndex())
                .log("installed a metadata snapshot from the leader");
        publish();
        context.applied().reached(lastApplied.getIndex());
        directory.onApplied(lastApplied.getIndex());
        context.submitter().onSnapshotInstalled(appliedBatches);
        getLifeCycle().transition(LifeCycle.State.STARTING);
        getLifeCycle().transition(LifeCycle.State.RUNNING);
    }

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
        int nodeId = PeerIds.nodeId(leader);
        context.published().setController(nodeId);
        context.leadership().update(term(), nodeId, false);
    }

    /// Ratis does not hold its lock here, so this node may have been replaced since. The term is
    /// read first, or it could be that of the successor.
    @Override
    public void notifyLeaderReady() {
        long term = term();
        if (info().isLeader() && info().isLeaderReady()) {
            context.leadership().update(term, PeerIds.nodeId(getServer().join().getId()), true);
        }
    }

    @Override
    public void notifyNotLeader(Collection<TransactionContext> pending) {
        context.leadership().update(term(), LeadershipNotifier.NO_LEADER, false);
    }

    private long term() {
        return info().getCurrentTerm();
    }

    private DivisionInfo info() {
        try {
            return getServer().join().getDivision(getGroupId()).getInfo();
        } catch (IOException unavailable) {
            throw new UncheckedIOException("the Raft division is not available", unavailable);
        }
    }

    @Override
    public void notifyConfigurationChanged(
            long term, long index, RaftConfigurationProto membership) {
        context.lifecycle().onMembershipCommitted(membership);
    }

    @Override
    public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
        context.failure()
                .report(
                        "The metadata log cannot be written (%s): repair the disk, then restart the node."
                                .formatted(cause.getMessage()));
    }

    @Override
    public void notifyServerShutdown(RoleInfoProto role, boolean allServer) {
        context.lifecycle().onShutdown(true);
    }

    @Override
    public void close() {
        unwritten.close();
        cancelSnapshot();
        context.lifecycle().onShutdown(false);
    }
}
