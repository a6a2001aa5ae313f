package io.moldau.broker.link.common;

import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.AlterQuotas;
import io.moldau.metadata.MetadataCommand.CreateAcl;
import io.moldau.metadata.MetadataCommand.DeleteAcl;
import io.moldau.metadata.MetadataCommand.QuotaChange;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.QuotaEntity;
import io.moldau.metadata.QuotaKey;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Gatherers;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.NullMarked;

/// Submits the commands that copy ACLs, quotas, users or settings, and collects the rejections. The
/// methods block.
@NullMarked
public final class CommandBatches {
    private static final int IN_FLIGHT_MAX = 1_000;

    private final LinkContext link;
    private final SortedSet<String> rejections = new TreeSet<>();

    public CommandBatches(LinkContext link) {
        this.link = link;
    }

    public static AlterQuotas quotaReplacement(QuotaEntity entity, Map<QuotaKey, Double> values) {
        return new AlterQuotas(
                entity,
                Arrays.stream(QuotaKey.values())
                        .map(key -> new QuotaChange(key, values.get(key)))
                        .toList());
    }

    /// Returns true for a change of the ACLs that takes access away.
    public static boolean restricts(MetadataCommand command) {
        return switch (command) {
            case CreateAcl(var acl) -> acl.entry().permissionType() == AclPermissionType.DENY;
            case DeleteAcl(var acl) -> acl.entry().permissionType() == AclPermissionType.ALLOW;
            default -> false;
        };
    }

    /// Returns false if it has left out a valid change.
    ///
    /// No state in between may allow what neither the old nor the new ACLs allow. Deny ACLs are
    /// therefore created first and deleted last. Allow ACLs are created before others are deleted,
    /// because `allow.everyone.if.no.acl.found` opens a topic that has no ACL.
    public boolean submitAclChanges(List<MetadataCommand> changes) {
        boolean isDenied = submitAll(select(changes, CreateAcl.class, true));
        boolean isCreated = isDenied && submitAll(select(changes, CreateAcl.class, false));
        // A revocation does not wait for a creation that was rejected.
        return submitAll(select(changes, DeleteAcl.class, true))
                && isDenied
                && submitAll(select(changes, DeleteAcl.class, false))
                && isCreated;
    }

    private static List<MetadataCommand> select(
            List<MetadataCommand> changes, Class<?> type, boolean restricts) {
        return changes.stream()
                .filter(each -> type.isInstance(each) && restricts(each) == restricts)
                .toList();
    }

    /// Returns true if all commands were accepted, except invalid ones, which never will be.
    public boolean submitAll(List<MetadataCommand> commands) {
        boolean isComplete = true;
        for (var batch : commands.stream().gather(Gatherers.windowFixed(IN_FLIGHT_MAX)).toList()) {
            for (var outcome : batch.stream().map(link::submit).toList()) {
                if (outcome.join() instanceof Outcome.Rejected(var error, var message)) {
                    isComplete &= error == Errors.INVALID_REQUEST;
                    rejections.add(message);
                }
            }
        }
        return isComplete;
    }

    public Optional<String> firstRejection() {
        return rejections.stream().findFirst();
    }
}
