package io.moldau.quorum.divergence;

import io.moldau.proto.divergence.CompareRequest;
import io.moldau.proto.divergence.PositionResponse;
import io.moldau.quorum.divergence.LocalMember.View;
import io.moldau.quorum.durability.CommittedEntries.Conflict;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides what a difference means for this node: it stops if a majority is against it, and reports
/// a problem if no side has a majority.
///
/// The sides of a split quorum may count different voters, and each may have a majority of its own.
/// A majority is therefore one of the voters of both nodes together. Thread-safe.
final class DivergenceVerdicts {
    private static final Logger LOGGER = LoggerFactory.getLogger(DivergenceVerdicts.class);

    private static final String REJOIN =
            "run 'moldau recover --rejoin' with the options of 'moldau start', and start it with"
                    + " --join";

    /// Without a majority, the remaining voters could not admit a node that rejoins.
    private static final String RECOVER =
            "stop all nodes, run 'moldau recover --keep' with the other node ids on one whose"
                    + " metadata is right, and start it; on each other node, "
                    + REJOIN;

    private final LocalMember local;

    /// The last difference without a majority.
    private volatile @Nullable Comparison undecided;

    private volatile @Nullable Conflict loggedConflict;

    DivergenceVerdicts(LocalMember local) {
        this.local = local;
    }

    Optional<String> problem() {
        return Optional.ofNullable(undecided)
                .map(DivergenceVerdicts::describe)
                .or(() -> local.conflict().map(DivergenceVerdicts::describe));
    }

    void onChecksums(CompareRequest request, View view) {
        if (Collections.disjoint(request.getVotersList(), view.members())) {
            return; // From the cluster before a recovery, which keeps the cluster id.
        }
        var voters = new HashSet<>(view.voters());
        voters.addAll(request.getVotersList());
        var comparison = comparisonOf(request, voters);
        var majority = comparison.majority();
        if (!comparison.isUnanimous() && majority.isEmpty()) {
            if (undecided == null) {
                LOGGER.atError()
                        .addKeyValue("reason", describe(comparison))
                        .log("the metadata has diverged");
            }
            undecided = comparison;
            return;
        }
        if (majority.isPresent() || includesTheUndecided(comparison, view)) {
            undecided = null;
        }
        if (majority.isPresent()
                && comparison.checksums().containsKey(view.self())
                && !majority.get().contains(view.self())) {
            stop(
                    "at offset %s, it differs from that of %s (in: %s)"
                            .formatted(
                                    comparison.index(),
                                    Comparison.names(majority.get()),
                                    comparison.describeDifferences()));
        }
    }

    static Comparison comparisonOf(CompareRequest request, Set<String> voters) {
        var checksums = new HashMap<String, Map<String, Integer>>();
        for (var response : request.getChecksumsList()) {
            if (response.getPartsCount() > 0) {
                checksums.put(response.getMember(), Map.copyOf(response.getPartsMap()));
            }
        }
        return new Comparison(request.getIndex(), voters, checksums);
    }

    /// A member that has merely missed a comparison still differs.
    private boolean includesTheUndecided(Comparison comparison, View view) {
        var last = undecided;
        return last == null
                || last.checksums().keySet().stream()
                        .filter(view.members()::contains)
                        .allMatch(comparison.checksums()::containsKey);
    }

    /// Stops this node if a majority has applied entries of the leader that it rejects.
    ///
    /// @param voters those of this node and of that leader
    void onPositions(Conflict conflict, Set<String> voters, List<PositionResponse> positions) {
        var followers = new HashSet<String>();
        for (var position : positions) {
            if (position.getLeader().equals(conflict.leader())
                    && position.getAppliedTerm() == conflict.term()) {
                followers.add(position.getMember());
            }
        }
        if (followers.size() > 1 && Comparison.isMajority(followers, voters)) {
            stop(
                    "the controller, %s, %s, and %s have accepted its log"
                            .formatted(
                                    Comparison.names(Set.of(conflict.leader())),
                                    conflict.finding(),
                                    Comparison.names(followers)));
        } else if (!conflict.equals(loggedConflict)) {
            loggedConflict = conflict;
            LOGGER.atError()
                    .addKeyValue("reason", describe(conflict))
                    .log("the metadata has diverged");
        }
    }

    private void stop(String evidence) {
        local.fail(
                ("This node's metadata has diverged from the cluster's: %s. To replace it and keep"
                                + " the node's records, %s.")
                        .formatted(evidence, REJOIN));
    }

    private static String describe(Comparison comparison) {
        return ("The metadata differs between nodes at offset %s (%s; in: %s), and no side has a"
                        + " majority. Start the voters that are down. If that does not decide it, %s.")
                .formatted(
                        comparison.index(),
                        comparison.describeGroups(),
                        comparison.describeDifferences(),
                        RECOVER);
    }

    private static String describe(Conflict conflict) {
        return ("This node rejects %s as the controller, because it %s. No majority is known to"
                        + " have its log. Start and upgrade all voters. If that does not decide it, %s.")
                .formatted(
                        Comparison.names(Set.of(conflict.leader())), conflict.finding(), RECOVER);
    }
}
