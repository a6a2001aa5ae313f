package io.moldau.broker.api.security;

import io.moldau.broker.api.MetadataAccess;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.security.Administrators.Requester;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand.AlterUser;
import io.moldau.metadata.MetadataCommand.CreateAcl;
import io.moldau.metadata.MetadataCommand.DeleteAcl;
import io.moldau.metadata.MetadataCommand.KeepAdministrator;
import io.moldau.metadata.MetadataCommand.SecurityCommand;
import io.moldau.metadata.Outcome;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.jspecify.annotations.NullMarked;

/// Rejects the deletion of a credential or an ACL, and a new Deny ACL, that would leave no
/// administrator. Thread-safe.
///
/// Who is an administrator depends on the node's settings, so the node decides. The command names
/// the one that remains, and the quorum rejects it if a concurrent change has removed that one. The
/// node then decides again. The quorum does not evaluate Deny ACLs, so those are decided one at a
/// time on each node.
@NullMarked
public final class LastAdministratorGuard implements AccessChanges {
    private final MetadataAccess metadata;
    private final Supplier<Administrators> administrators;

    /// The last of the changes that are decided one at a time. Guarded by `this`.
    private CompletableFuture<?> last = CompletableFuture.completedFuture(null);

    public LastAdministratorGuard(
            MetadataAccess metadata, Supplier<Administrators> administrators) {
        this.metadata = metadata;
        this.administrators = administrators;
    }

    @Override
    public CompletableFuture<Outcome> submit(RequestContext client, SecurityCommand change) {
        if (!mayRemoveAdministrator(change)) {
            return metadata.submitAndPropagate(change);
        }
        var requester = requesterOf(client);
        if (!isCheckedByQuorum(change, metadata.image())) {
            return inTurn(() -> attempt(requester, change));
        }
        return attempt(requester, change)
                .thenCompose(outcome ->
                        isConflict(outcome)
                                ? inTurn(() -> untilDecided(requester, change))
                                : CompletableFuture.completedFuture(outcome));
    }

    private static boolean mayRemoveAdministrator(SecurityCommand change) {
        return (change instanceof AlterUser alter && !alter.deletions().isEmpty())
                || (change instanceof DeleteAcl(var acl)
                        && acl.pattern().resourceType() == ResourceType.CLUSTER)
                || (change instanceof CreateAcl(var added) && deniesAdministration(added));
    }

    private static boolean deniesAdministration(AclBinding acl) {
        var operation = acl.entry().operation();
        return acl.pattern().resourceType() == ResourceType.CLUSTER
                && acl.entry().permissionType() == AclPermissionType.DENY
                && (operation == AclOperation.ALTER || operation == AclOperation.ALL);
    }

    private static boolean isCheckedByQuorum(SecurityCommand change, ClusterImage image) {
        return !(change instanceof CreateAcl) && image.supports(FeatureLevel.KEPT_ADMINISTRATOR);
    }

    private static Requester requesterOf(RequestContext client) {
        var connection = client.connection();
        var principal = client.basePrincipal();
        return new Requester(
                principal.getPrincipalType() + ":" + principal.getName(),
                connection.clientAddress().getHostString(),
                connection
                        .saslAuthenticator()
                        .filter(sasl -> !ScramMechanism.isScram(sasl.lastMechanism()))
                        .isPresent());
    }

    private synchronized CompletableFuture<Outcome> inTurn(
            Supplier<CompletableFuture<Outcome>> task) {
        var result = last.handle((_, _) -> true).thenComposeAsync(_ -> task.get());
        last = result;
        return result;
    }

    private CompletableFuture<Outcome> untilDecided(Requester requester, SecurityCommand change) {
        return attempt(requester, change)
                .thenCompose(outcome ->
                        isConflict(outcome)
                                ? untilDecided(requester, change)
                                : CompletableFuture.completedFuture(outcome));
    }

    private static boolean isConflict(Outcome outcome) {
        return outcome instanceof Outcome.Rejected(var error, _)
                && error == KeepAdministrator.CONFLICT;
    }

    private CompletableFuture<Outcome> attempt(Requester requester, SecurityCommand change) {
        var dryRun = metadata.dryRun();
        var before = dryRun.image();
        var _ = dryRun.apply(change);
        var current = administrators.get();
        var remaining = current.find(dryRun.image(), before, requester);
        if (remaining.isEmpty() && current.find(before, before, requester).isPresent()) {
            return CompletableFuture.completedFuture(rejection(change));
        }
        return metadata.submitAndPropagate(
                remaining.isPresent() && isCheckedByQuorum(change, before)
                        ? new KeepAdministrator(change, remaining.get())
                        : change);
    }

    private static Outcome rejection(SecurityCommand change) {
        if (change instanceof CreateAcl) {
            return new Outcome.Rejected(
                    Errors.POLICY_VIOLATION,
                    "The Deny ACL cannot be added, because no administrator would be left who can"
                            + " change ACLs. First allow one that it does not match with 'moldau acls"
                            + " allow --principal NAME --operation All --cluster', or add one to"
                            + " super.users.");
        }
        var subject =
                change instanceof AlterUser alter
                        ? "The login of '%s'".formatted(alter.name())
                        : "The ACL";
        return new Outcome.Rejected(
                Errors.POLICY_VIOLATION,
                subject
                        + " cannot be deleted, because no administrator would be left who can log"
                        + " in. First add another one with 'moldau users add NAME' and, if the cluster"
                        + " has ACLs, 'moldau acls allow --principal NAME --operation All --cluster'.");
    }
}
