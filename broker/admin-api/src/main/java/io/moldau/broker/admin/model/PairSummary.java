package io.moldau.broker.admin.model;

import io.moldau.broker.link.report.NextStep;
import io.moldau.broker.link.report.PairStatus;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// A standby pair as one of its clusters knows it. The ages are upper bounds.
///
/// @param role `primary`, `standby`, `promoting`, `fenced` or `rejoining`
/// @param peerRole the other cluster's at the last contact; null if there was none in this epoch
/// @param operation `switchover`, `promotion` or `failback` while one is in progress
/// @param copyAgeSeconds the age of the standby's oldest kind of state; null if it lacks one
/// @param savedRecords those that this cluster's promotion or failback in this epoch has saved
/// @param nextStep the purpose of `nextCommand`
@NullMarked
public record PairSummary(
        String role,
        @Nullable String peerRole,
        long epoch,
        @Nullable String operation,
        @Nullable Long contactAgeSeconds,
        @Nullable String contactProblem,
        @Nullable Long copyAgeSeconds,
        List<CopiedState> copies,
        List<String> notCopied,
        long savedRecords,
        List<String> problems,
        String nextStep,
        String nextCommand) {

    /// @param ageSeconds null if the standby has no copy of this kind
    public record CopiedState(String kind, @Nullable Long ageSeconds) {}

    /// @param ownAddress the bootstrap servers of the cluster of `status`; empty if unknown
    public static PairSummary of(PairStatus status, String ownAddress) {
        var ages = status.agesMs();
        var next = NextStep.of(status, ownAddress);
        return new PairSummary(
                status.role(),
                status.peerRole(),
                status.epoch(),
                status.operation(),
                seconds(status.contactAgeMs()),
                status.contactProblem(),
                seconds(status.copyAgeMs()),
                PairStatus.KINDS.stream()
                        .map(kind -> new CopiedState(kind, seconds(ages.get(kind))))
                        .toList(),
                PairStatus.NOT_COPIED,
                status.savedRecords(),
                status.problems(),
                next.purpose(),
                next.command());
    }

    private static @Nullable Long seconds(@Nullable Long ms) {
        return ms == null ? null : Math.ceilDiv(ms, 1000);
    }
}
