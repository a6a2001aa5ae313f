package io.moldau.quorum;

import io.moldau.quorum.ReplicaSampler.Entry;
import io.moldau.quorum.ReplicaSampler.Sample;
import io.moldau.quorum.RunReport.Event;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/// Checks Raft's safety rules on samples of all nodes, and remembers what they have committed. The
/// samples may miss entries that were purged soon. Thread-safe.
final class RaftInvariants {
    private final RunReport report;
    private final Map<Long, Integer> leadersByTerm = new HashMap<>();
    private final NavigableMap<Long, Entry> committed = new TreeMap<>();
    private final NavigableMap<Long, MembershipEntry> committedMemberships = new TreeMap<>();
    private final Map<Integer, List<Entry>> uncommittedByNode = new HashMap<>();
    private final Map<Integer, Long> termsOfReturnedNodes = new HashMap<>();
    private final Set<Integer> pastAndPresentMembers = new HashSet<>();

    /// Memberships that a node has used without having their entries. Only a snapshot can explain
    /// that, so they must turn out to be committed.
    private final Map<MembershipEntry, Sample> usedWithoutEntry = new HashMap<>();

    RaftInvariants(RunReport report, List<Integer> firstVoters) {
        this.report = report;
        committedMemberships.put(-1L, new MembershipEntry(-1, firstVoters, List.of(), List.of()));
        pastAndPresentMembers.addAll(firstVoters);
    }

    /// Returns the newest membership that is known to be committed.
    synchronized MembershipEntry membership() {
        return committedMemberships.lastEntry().getValue();
    }

    synchronized boolean wasRemoved(int node) {
        return pastAndPresentMembers.contains(node) && !membership().contains(node);
    }

    synchronized void onLeader(long term, int leader) {
        var first = leadersByTerm.putIfAbsent(term, leader);
        if (first == null) {
            report.count(Event.ELECTIONS);
            report.step("  node %s leads term %s".formatted(leader, term));
        } else if (first != leader) {
            report.fail("nodes %s and %s both lead term %s".formatted(first, leader, term));
        }
    }

    /// Expects that a removed node, which has just started, never raises a term. If it lacks a
    /// committed entry, every majority that it knows of has a voter that refuses its pre-vote.
    synchronized void onReturned(Sample removed) {
        if (!committed.isEmpty() && removed.lastIndex() < committed.lastKey()) {
            report.count(Event.RETURNS_OF_REMOVED_NODES);
            termsOfReturnedNodes.put(removed.node(), removed.term());
        }
    }

    synchronized void check(Sample sample) {
        if (sample.isLeader()) {
            onLeader(sample.term(), sample.node());
        }
        if (sample.hasVotedForItself()
                && sample.term()
                        > termsOfReturnedNodes.getOrDefault(sample.node(), Long.MAX_VALUE)) {
            report.fail("a removed node has raised the term: " + sample);
        }
        for (var entry : sample.log()) {
            if (entry.index() <= sample.commitIndex()) {
                onCommitted(entry, sample);
            }
        }
        checkMembership(sample);
        checkMembershipsWithoutEntry();
        countTruncation(sample);
    }

    private void onCommitted(Entry entry, Sample sample) {
        var first = committed.putIfAbsent(entry.index(), entry);
        var membership = entry.membership();
        if (first != null && !first.equals(entry)) {
            report.fail(
                    "%s was committed, but this node commits %s: %s"
                            .formatted(first, entry, sample));
        } else if (first == null && membership != null) {
            var before = committedMemberships.lowerEntry(entry.index()).getValue();
            committedMemberships.put(entry.index(), membership);
            pastAndPresentMembers.addAll(membership.members());
            if (before.isJoint() || membership.isJoint()) {
                report.step("  committed " + membership);
            }
            if (before.isJoint() && !membership.isJoint()) {
                report.count(Event.MEMBER_CHANGES);
            }
        }
    }

    private void checkMembership(Sample sample) {
        var inLog = sample.membershipsAfter(sample.snapshotIndex());
        var last =
                inLog.isEmpty()
                        ? committedMemberships.floorEntry(sample.snapshotIndex()).getValue()
                        : inLog.getLast();
        var used = sample.membership();
        if (used.equals(last) || (used.index() < 0 && last.index() < 0)) {
            return;
        }
        // A snapshot's membership is stored before it replaces uncommitted entries of the log.
        long oldest = committedMemberships.floorKey(sample.commitIndex());
        boolean isReplacing = used.index() > sample.commitIndex() && !inLog.contains(used);
        if (used.index() >= oldest && (inLog.isEmpty() || isReplacing)) {
            usedWithoutEntry.putIfAbsent(used, sample);
        } else {
            report.fail(
                    "the last membership in the %s has %s, but the node uses another: %s"
                            .formatted(inLog.isEmpty() ? "snapshot" : "log", last, sample));
        }
    }

    private void checkMembershipsWithoutEntry() {
        usedWithoutEntry.forEach((used, sample) -> {
            var entry = committed.get(used.index());
            if (entry != null && !used.equals(entry.membership())) {
                report.fail(
                        "a node has used a membership that is neither in its log nor committed: "
                                + sample);
            }
        });
    }

    private void countTruncation(Sample sample) {
        var log = sample.log();
        var uncommitted =
                log.stream()
                        .filter(entry -> entry.index() > sample.commitIndex())
                        .filter(entry -> entry.index() <= sample.syncedIndex())
                        .toList();
        var before = uncommittedByNode.put(sample.node(), uncommitted);
        if (before == null || log.isEmpty()) {
            return;
        }
        var truncated = before.stream().filter(entry -> isReplaced(entry, log)).toList();
        if (truncated.isEmpty()) {
            return;
        }
        long memberships = truncated.stream().filter(entry -> entry.membership() != null).count();
        report.step(
                "  node %s truncated its log at %s, with %s memberships"
                        .formatted(sample.node(), truncated.getFirst().index(), memberships));
        report.count(Event.TRUNCATIONS);
        if (memberships == 1) {
            report.count(Event.TRUNCATIONS_OF_ONE_MEMBERSHIP);
        } else if (memberships > 1) {
            report.count(Event.TRUNCATIONS_OF_SEVERAL_MEMBERSHIPS);
        }
    }

    private static boolean isReplaced(Entry entry, List<Entry> log) {
        long position = entry.index() - log.getFirst().index();
        return position >= log.size()
                || (position >= 0 && log.get((int) position).term() != entry.term());
    }
}
