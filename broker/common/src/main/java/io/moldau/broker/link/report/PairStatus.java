package io.moldau.broker.link.report;

import io.moldau.env.UnitFormat;
import io.moldau.metadata.link.Cuts;
import io.moldau.metadata.link.Pairs;
import io.moldau.proto.link.Failback;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.Pair;
import io.moldau.proto.link.PairRole;
import io.moldau.proto.link.PeerReport;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The state of a pair as one of its clusters knows it. The commands, the admin API and the metrics
/// only display what this class computes. All ages are upper bounds.
///
/// @param progress that of all topics of the pair's link
@NullMarked
public record PairStatus(LinkProgress progress) {
    /// The kinds of state that a standby copies.
    public static final List<String> KINDS =
            List.of(
                    "records",
                    "offsets",
                    "topics",
                    "settings",
                    "acls",
                    "quotas",
                    "users",
                    "schemas");

    public static final List<String> NOT_COPIED =
            List.of("broker settings", "replica placement", "delegation tokens", "backups");

    /// The age of an idle standby's copy reaches a third of this. MoldauStandbyStale has it too.
    private static final long STALE_AFTER_MS = 120_000;

    /// Three times the interval at which a contact is stored.
    private static final long CONTACT_LOST_AFTER_MS = 15_000;

    private Link link() {
        return progress.link();
    }

    private Pair pair() {
        return link().getPair();
    }

    private boolean is(PairRole role) {
        return Pairs.is(link(), role);
    }

    public String role() {
        return nameOf(pair().getOwn().getRole());
    }

    public long epoch() {
        return pair().getOwn().getEpoch();
    }

    /// Returns the role at the last contact, or null if there was none in this epoch.
    public @Nullable String peerRole() {
        return knowsPeer() ? nameOf(pair().getPeer().getRole()) : null;
    }

    private boolean knowsPeer() {
        return pair().hasPeer() && pair().getPeer().getEpoch() >= epoch();
    }

    boolean isPeer(PairRole role) {
        return knowsPeer() && pair().getPeer().getRole() == role;
    }

    private static String nameOf(PairRole role) {
        return role.name().toLowerCase(Locale.ROOT);
    }

    /// Returns true in a primary whose peer is not its standby until a failback.
    boolean awaitsFailbackOfPeer() {
        return is(PairRole.PRIMARY)
                && (isPeer(PairRole.FENCED) || (pair().hasPeer() && !knowsPeer()));
    }

    /// Returns true in a primary whose peer does not catch up without a command.
    public boolean isStandbyStopped() {
        return awaitsFailbackOfPeer() || standbyReport().getNeedsOperator();
    }

    /// Returns "switchover", "promotion", "failback" or null.
    public @Nullable String operation() {
        if (link().hasCutover() || pair().hasHandover()) {
            return "switchover";
        }
        if (is(PairRole.PROMOTING) || isPeer(PairRole.PROMOTING)) {
            return "promotion";
        }
        return Pairs.isFailingBack(link()) || isPeer(PairRole.REJOINING) ? "failback" : null;
    }

    /// Returns null if there was no contact.
    public @Nullable Long contactAgeMs() {
        long timeMs = pair().getContact().getTimeMs();
        return timeMs == 0 ? null : ageOf(timeMs);
    }

    /// Returns why the latest exchange has failed, or null.
    public @Nullable String contactProblem() {
        var problem = pair().getContact().getProblem();
        return problem.isEmpty() ? null : problem;
    }

    /// Without any contact, returns the time in the role.
    public long withoutContactMs() {
        var ageMs = contactAgeMs();
        return ageMs == null ? ageOf(pair().getSinceMs()) : ageMs;
    }

    /// Returns true if the other cluster has deleted its link, or has replaced this one.
    boolean hasPeerLeft() {
        return pair().getContact().getPeerHasLeft();
    }

    boolean hasLostContact() {
        return withoutContactMs() > CONTACT_LOST_AFTER_MS;
    }

    private long ageOf(long timeMs) {
        return Math.max(0, progress.nowMs() - timeMs);
    }

    /// Returns the ages of the [#KINDS] that the standby has, also in a primary.
    public Map<String, Long> agesMs() {
        var ages = new HashMap<String, Long>();
        if (is(PairRole.STANDBY)) {
            pair().getCopiedMsMap().forEach((kind, timeMs) -> ages.put(kind, ageOf(timeMs)));
            if (Cuts.isComplete(link())) {
                ages.put("offsets", ageOf(link().getCut().getTimeMs()));
            }
            var recordsMs = progress.recordsAgeMs();
            if (recordsMs != null && !Pairs.isFailingBack(link())) {
                ages.put("records", recordsMs);
            }
        } else {
            standbyReport()
                    .getAgeMsMap()
                    .forEach((kind, ms) -> ages.put(kind, ms + withoutContactMs()));
        }
        return ages;
    }

    private PeerReport standbyReport() {
        var report = pair().getContact().getReport();
        return is(PairRole.PRIMARY) && report.getEpoch() == epoch()
                ? report
                : PeerReport.getDefaultInstance();
    }

    /// Returns the age of the oldest kind, or null if the pair has no complete copy.
    public @Nullable Long copyAgeMs() {
        var ages = agesMs();
        return ages.keySet().containsAll(KINDS) ? Collections.max(ages.values()) : null;
    }

    /// Returns the age of the copy, or the time in the role if the standby has had no cut or no
    /// state in it.
    public long withoutCopyMs() {
        var ages = agesMs();
        // A new partition has not reported yet. If that lasts, the cut becomes old.
        ages.putIfAbsent("records", 0L);
        return ages.keySet().containsAll(KINDS)
                ? Collections.max(ages.values())
                : ageOf(pair().getSinceMs());
    }

    boolean isStale() {
        return withoutCopyMs() > STALE_AFTER_MS;
    }

    /// Returns what this cluster tells its peer.
    public PeerReport report() {
        var report =
                PeerReport.newBuilder()
                        .setAddressOfSender(link().getSettings().getBootstrapServers())
                        .setEpoch(epoch());
        if (is(PairRole.STANDBY)) {
            report.putAllAgeMs(agesMs())
                    .setEndedCutoverId(link().getCutoverId() - (link().hasCutover() ? 1 : 0))
                    .setNeedsOperator(link().getPaused() || progress.failedTopics() > 0);
            if (link().getPaused()) {
                report.setProblem("Its link is paused.");
            } else {
                progress.problems().stream().findFirst().ifPresent(report::setProblem);
            }
        }
        return report.build();
    }

    boolean hasStandbyProblem() {
        return !standbyReport().getProblem().isEmpty();
    }

    /// Returns sentences for what the pair lacks, apart from [LinkProgress#problems()].
    public List<String> problems() {
        if (hasPeerLeft() && hasLostContact()) {
            return List.of(
                    "The other cluster is no longer part of this pair: its link was deleted, it has another standby, or its address now belongs to another cluster.");
        }
        var problems = new ArrayList<String>();
        if (is(PairRole.FENCED)) {
            problems.add(
                    isPeer(PairRole.FENCED)
                            ? "Both clusters are fenced, and neither accepts writes."
                            : "This cluster is fenced and accepts no writes, because the other cluster was promoted. It waits for a failback.");
        }
        for (var problem : link().getSaved().getProblemsList()) {
            problems.add(
                    "Records cannot be saved and removed: %s. The node retries."
                            .formatted(problem));
        }
        if (hasLostContact()) {
            var reason = contactProblem();
            problems.add(
                    "There has been no contact with the other cluster for %s%s."
                            .formatted(
                                    UnitFormat.duration(withoutContactMs()),
                                    reason == null ? "" : ": " + reason));
        }
        if (awaitsFailbackOfPeer()) {
            problems.add("This primary has no standby until the other cluster has failed back.");
        } else if ((is(PairRole.PRIMARY) || is(PairRole.STANDBY)) && isStale()) {
            problems.add(describeStale());
        }
        if (hasStandbyProblem()) {
            problems.add("The standby reports: " + standbyReport().getProblem());
        }
        if (is(PairRole.STANDBY) && !link().getCutProblem().isEmpty()) {
            problems.add(
                    "The copy of the offsets is waiting for %s.".formatted(link().getCutProblem()));
        }
        return problems;
    }

    private String describeStale() {
        var ages = agesMs();
        var kinds =
                KINDS.stream()
                        .filter(kind -> ages.getOrDefault(kind, Long.MAX_VALUE) > STALE_AFTER_MS)
                        .toList();
        return "The standby is stale: it has had no current copy of the %s for up to %s."
                .formatted(String.join(", ", kinds), UnitFormat.duration(withoutCopyMs()));
    }

    public long savedRecords() {
        var failback = pair().getFailback();
        // The plan also counts the records of the topics that the failback has deleted.
        boolean hasSaved =
                failback.getEpoch() == epoch()
                        && failback.getPhase().getNumber() >= Failback.Phase.SAVED_VALUE;
        return Math.max(
                link().getSaved().getCount(), hasSaved ? failback.getPlan().getTotalRecords() : 0);
    }

    /// Returns the address with which the peer reaches this cluster; empty before the first
    /// contact.
    public String ownAddress() {
        return pair().getContact().getReport().getAddressOfSender();
    }
}
