package io.moldau.broker.admin.model;

import io.moldau.broker.admin.model.ClusterModel.Problem;
import io.moldau.broker.admin.model.ClusterModel.Severity;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// The kinds of problems, the most severe first. The names and the checks are a public interface.
public enum ProblemKind {
    NO_CONTROLLER(Severity.CRITICAL, Health.UNAVAILABLE, "controller"),
    BELOW_MINIMUM_LEVEL(Severity.CRITICAL, Health.UNAVAILABLE, "feature-level"),
    OFFLINE_PARTITIONS(Severity.CRITICAL, Health.UNAVAILABLE, "offline-partitions"),
    UNDER_MIN_ISR(Severity.CRITICAL, Health.UNAVAILABLE, "under-min-isr-partitions"),
    METADATA_DIVERGED(Severity.CRITICAL, Health.DEGRADED, "metadata"),
    NODE_FENCED(Severity.CRITICAL, Health.DEGRADED, "fenced-nodes"),
    NODE_IMPAIRED(Severity.CRITICAL, Health.DEGRADED, "impaired-nodes"),
    DISK_FAILED(Severity.CRITICAL, Health.DEGRADED, "disks"),
    DISK_FULL(Severity.CRITICAL, Health.DEGRADED, "disks"),
    LOG_CORRUPT(Severity.CRITICAL, Health.DEGRADED, "disks"),
    NODE_UNAVAILABLE(Severity.WARNING, Health.DEGRADED, "unresponsive-nodes"),
    UNDER_REPLICATED(Severity.WARNING, Health.DEGRADED, "under-replicated-partitions"),
    RESTORE_BLOCKED(Severity.WARNING, Health.DEGRADED, "blocked-restores"),
    STORE_MISSING(Severity.WARNING, Health.DEGRADED, "object-store"),
    STORE_MISMATCH(Severity.WARNING, Health.DEGRADED, "object-store"),
    STORE_CONTESTED(Severity.WARNING, Health.DEGRADED, "object-store"),
    REMOTE_UNREADABLE(Severity.WARNING, Health.DEGRADED, "remote-reads"),
    CLUSTER_FENCED(Severity.WARNING, Health.DEGRADED, "standby"),
    STORE_FAILING(Severity.WARNING, Health.HEALTHY, "object-store"),
    UPLOADS_BEHIND(Severity.WARNING, Health.HEALTHY, "uploads"),
    BACKUP_OVERDUE(Severity.WARNING, Health.HEALTHY, "overdue-backups"),
    BACKUP_FAILING(Severity.WARNING, Health.HEALTHY, "failing-backups"),
    BACKUP_INCOMPLETE(Severity.WARNING, Health.HEALTHY, "incomplete-backups"),
    BACKUP_DAMAGED(Severity.WARNING, Health.HEALTHY, "damaged-backups"),
    BACKUP_KEYS_DIFFER(Severity.WARNING, Health.HEALTHY, "backup-keys"),
    ADDRESS_SHARED(Severity.WARNING, Health.HEALTHY, "advertised-addresses"),
    RECORDS_MAY_BE_LOST(Severity.WARNING, Health.HEALTHY, "lost-records"),
    TOPICS_AT_RISK(Severity.WARNING, Health.HEALTHY, "topics-at-risk"),
    DISK_FILLING(Severity.WARNING, Health.HEALTHY, "filling-disks"),
    CERTIFICATE_EXPIRING(Severity.WARNING, Health.HEALTHY, "certificates"),
    AUDIT_LOG_FAILING(Severity.WARNING, Health.HEALTHY, "audit-log"),
    STANDBY_FAILING(Severity.WARNING, Health.HEALTHY, "standby"),
    LINK_FAILING(Severity.WARNING, Health.HEALTHY, "links"),
    OVERLOADED(Severity.WARNING, Health.HEALTHY, "overloaded-nodes"),
    NODE_BUSY(Severity.WARNING, Health.HEALTHY, "busy-nodes"),
    NODE_NEAR_LIMIT(Severity.WARNING, Health.HEALTHY, "node-limits"),
    CLUSTER_NEAR_LIMIT(Severity.WARNING, Health.HEALTHY, "cluster-limits"),
    GROUP_LAGGING(Severity.WARNING, Health.HEALTHY, "lagging-groups");

    /// The state of a cluster, in order of severity.
    public enum Health {
        HEALTHY,

        /// Serves all requests, but has lost redundancy or capacity.
        DEGRADED,

        /// Rejects some reads or writes.
        UNAVAILABLE
    }

    public final Severity severity;

    /// The state of a cluster that has only this problem.
    public final Health health;

    /// The name in the output of `moldau cluster health`.
    public final String check;

    ProblemKind(Severity severity, Health health, String check) {
        this.severity = severity;
        this.health = health;
        this.check = check;
    }

    /// Returns the value of [Problem#kind].
    public String id() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// A kind of a later release degrades the cluster if it is critical.
    public static Health healthOf(Problem problem) {
        return of(problem)
                .map(kind -> kind.health)
                .orElse(problem.severity() == Severity.CRITICAL ? Health.DEGRADED : Health.HEALTHY);
    }

    /// Returns true if something is failing, and false if the problem only warns of a failure to
    /// come, of one that has ended, or of high load.
    public static boolean isFailure(Problem problem) {
        var warnings =
                Set.of(
                        RECORDS_MAY_BE_LOST,
                        TOPICS_AT_RISK,
                        DISK_FILLING,
                        CERTIFICATE_EXPIRING,
                        OVERLOADED,
                        NODE_BUSY,
                        NODE_NEAR_LIMIT,
                        CLUSTER_NEAR_LIMIT,
                        GROUP_LAGGING);
        return problem.severity() == Severity.CRITICAL
                || of(problem).filter(warnings::contains).isEmpty();
    }

    /// Returns empty for a kind of a later release.
    public static Optional<ProblemKind> of(Problem problem) {
        return Stream.of(values()).filter(kind -> kind.id().equals(problem.kind())).findFirst();
    }
}
