package io.moldau.cli.apply;

import io.moldau.cli.apply.Operation.AlterQuota;
import io.moldau.cli.apply.Operation.CreateAcl;
import io.moldau.cli.apply.Operation.DeleteAcl;
import io.moldau.cli.apply.Operation.DeletePassword;
import io.moldau.cli.apply.Operation.RegisterSchema;
import io.moldau.cli.apply.Operation.SetPassword;
import io.moldau.cli.apply.file.Setup;
import java.util.HashSet;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclPermissionType;
import org.jspecify.annotations.NullMarked;

/// The changes of a run that have failed, and the later ones that must therefore not be made.
///
/// No failure may leave a user with more access than either the cluster or the files gave it.
/// Changes that revoke access are therefore always made.
@NullMarked
final class Failures {
    private final Set<Target> targets = new HashSet<>();

    /// The principals whose password, ACLs or quotas could not be changed.
    private final Set<String> principals = new HashSet<>();

    void add(Change change) {
        targets.add(change.target());
        principalOf(change.operation()).ifPresent(principals::add);
    }

    Set<Target> targets() {
        return targets;
    }

    /// Returns the message for a change that must not be made.
    Optional<String> reasonToSkip(Change change) {
        boolean dependsOnOthers =
                switch (change.operation()) {
                    case RegisterSchema _ -> true;
                    case CreateAcl(var acl) -> !isDenial(acl);
                    case DeleteAcl(var acl) -> isDenial(acl);
                    case AlterQuota quota -> quota.value() == null;
                    case SetPassword _ -> change.verb() == Change.Verb.CREATE;
                    default -> false;
                };
        boolean followsFailure =
                targets.contains(change.target())
                        || principalOf(change.operation()).filter(principals::contains).isPresent();
        return dependsOnOthers && followsFailure
                ? Optional.of(
                        "Did not %s %s, because an earlier change for it failed."
                                .formatted(
                                        change.verb().name().toLowerCase(Locale.ROOT),
                                        change.object()))
                : Optional.empty();
    }

    static boolean isDenial(AclBinding acl) {
        return acl.entry().permissionType() == AclPermissionType.DENY;
    }

    private static Optional<String> principalOf(Operation operation) {
        return switch (operation) {
            case CreateAcl(var acl) -> Optional.of(acl.entry().principal());
            case DeleteAcl(var acl) -> Optional.of(acl.entry().principal());
            case SetPassword(var user) -> Optional.of(user.principal());
            case DeletePassword deletion -> Optional.of(Setup.USER_PREFIX + deletion.user());
            case AlterQuota quota ->
                    Optional.ofNullable(quota.entity().user())
                            .map(name -> Setup.USER_PREFIX + Setup.spell(name));
            default -> Optional.empty();
        };
    }
}
