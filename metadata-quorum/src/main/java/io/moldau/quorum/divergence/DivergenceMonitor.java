package io.moldau.quorum.divergence;

import io.grpc.Channel;
import io.moldau.peer.PeerServer;
import io.moldau.proto.divergence.ChecksumResponse;
import io.moldau.proto.divergence.CompareRequest;
import io.moldau.proto.divergence.DivergenceGrpc;
import io.moldau.quorum.divergence.LocalMember.View;
import io.moldau.quorum.durability.CommittedEntries.Conflict;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// On the leader, collects the checksums of all members at one index, and sends them to each member
/// if they differ. On a node that rejects a leader, finds out whether a majority follows it.
public final class DivergenceMonitor {
    private static final Logger LOGGER = LoggerFactory.getLogger(DivergenceMonitor.class);

    private static final long INTERVAL_MS_MIN = 3_000;

    /// The interval grows by a millisecond for this many bytes of state, which take about a
    /// fiftieth of that time.
    private static final long BYTES_PER_INTERVAL_MS = 500;

    private final LocalMember local;
    private final DivergenceClient client;
    private final DivergenceVerdicts verdicts;
    private final DivergenceService service;

    /// The last index at which all members agreed.
    private volatile long agreedIndex = -1;

    private volatile long nextComparisonNanos = System.nanoTime();

    // Confined to the thread that calls tick().
    private CompletableFuture<?> comparison = CompletableFuture.completedFuture(null);
    private CompletableFuture<?> inquiry = comparison;
    private long lastIndexAtLastTick = -1;

    /// @param channels returns the channel to a member
    public DivergenceMonitor(
            String clusterId,
            LocalMember local,
            PeerServer server,
            Function<String, Channel> channels) {
        this.local = local;
        this.client = new DivergenceClient(clusterId, channels);
        this.verdicts = new DivergenceVerdicts(local);
        this.service = new DivergenceService(clusterId, local, verdicts);
        server.serve(DivergenceGrpc.SERVICE_NAME, service::bindService);
    }

    /// Describes a difference for which no side has a majority.
    public Optional<String> problem() {
        return verdicts.problem();
    }

    /// To be called about ten times a second, by one thread. Does not wait for other nodes.
    public void tick() {
        if (inquiry.isDone()) {
            local.conflict()
                    .ifPresent(conflict ->
                            local.view().ifPresent(view -> inquiry = inquire(conflict, view)));
        }
        if (comparison.isDone()
                && System.nanoTime() - nextComparisonNanos >= 0
                && local.leadsOthers()) {
            local.view().ifPresent(this::onComparisonDue);
        } else {
            lastIndexAtLastTick = -1;
        }
    }

    /// No member may have passed the index when the request arrives, and all must reach it soon. It
    /// is therefore the end of the log, plus what is appended in two ticks.
    private void onComparisonDue(View view) {
        long before = lastIndexAtLastTick;
        lastIndexAtLastTick = view.lastIndex();
        if (view.lastIndex() == agreedIndex) {
            scheduleComparison(INTERVAL_MS_MIN);
        } else if (before >= 0) {
            long index = view.lastIndex() + 2 * Math.max(0, view.lastIndex() - before);
            comparison = compare(view, index).exceptionally(this::onFailed);
        }
    }

    private CompletableFuture<Void> compare(View view, long index) {
        var others = othersOf(view.members(), view);
        long timeoutMs = 2 * DivergenceService.INDEX_WAIT_MS + costMs() / 4;
        return client.checksums(others, index, timeoutMs)
                .thenCombine(
                        service.checksumAt(view.self(), index),
                        (theirs, own) ->
                                CompareRequest.newBuilder()
                                        .setIndex(index)
                                        .addAllVoters(view.voters())
                                        .addAllChecksums(theirs)
                                        .addChecksums(own)
                                        .build())
                .thenCompose(checksums -> onChecksums(checksums, view));
    }

    private CompletableFuture<Void> onChecksums(CompareRequest checksums, View view) {
        var result = DivergenceVerdicts.comparisonOf(checksums, view.voters());
        var responses = checksums.getChecksumsList();
        boolean hasMisses = result.checksums().size() < responses.size();
        scheduleComparison((INTERVAL_MS_MIN + costMs()) / (hasMisses ? 3 : 1));
        LOGGER.atDebug()
                .addKeyValue("index", result.index())
                .addKeyValue("nodes", result.describeGroups())
                .log("compared the metadata");
        if (result.isUnanimous() && responses.stream().noneMatch(ChecksumResponse::getIsDegraded)) {
            if (result.checksums().keySet().containsAll(view.members())) {
                agreedIndex = result.index();
            }
            return CompletableFuture.completedFuture(null);
        }
        // This node is the last, because it may have to stop.
        return client.compare(othersOf(view.members(), view), checksums)
                .thenRun(() -> verdicts.onChecksums(checksums, view));
    }

    private Void onFailed(Throwable failure) {
        scheduleComparison(INTERVAL_MS_MIN + costMs());
        LOGGER.atWarn().setCause(failure).log("failed to compare the metadata; will retry");
        return null;
    }

    private long costMs() {
        return service.stateBytes() / BYTES_PER_INTERVAL_MS;
    }

    private void scheduleComparison(long delayMs) {
        nextComparisonNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(delayMs);
    }

    private CompletableFuture<Void> inquire(Conflict conflict, View view) {
        return client.positions(List.of(conflict.leader()))
                .thenCompose(leader -> {
                    var voters = new HashSet<>(view.voters());
                    leader.forEach(position -> voters.addAll(position.getVotersList()));
                    var asked = new HashSet<>(voters);
                    asked.addAll(view.members());
                    // Without the leader's voters, a majority cannot be recognized.
                    return client.positions(leader.isEmpty() ? List.of() : othersOf(asked, view))
                            .thenAccept(all -> verdicts.onPositions(conflict, voters, all));
                });
    }

    private static List<String> othersOf(Set<String> members, View view) {
        return members.stream().filter(member -> !member.equals(view.self())).toList();
    }
}
