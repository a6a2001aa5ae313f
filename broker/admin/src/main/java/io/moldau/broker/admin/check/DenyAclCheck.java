package io.moldau.broker.admin.check;

import io.moldau.broker.acl.AclValidation;
import io.moldau.broker.admin.json.JsonType;
import io.moldau.broker.admin.model.Finding;
import io.moldau.broker.admin.model.Finding.Check;
import io.moldau.metadata.ClusterImage;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclPermissionType;
import org.jspecify.annotations.NullMarked;

/// Finds deny ACLs that protect nothing.
@NullMarked
final class DenyAclCheck {
    private static final int FINDINGS_MAX = 20;

    private DenyAclCheck() {}

    static List<Finding> run(ClusterImage image, boolean usesPlugin) {
        if (usesPlugin) {
            return List.of(
                    Check.ACLS.ok(
                            "An authorizer plug-in decides, so the stored ACLs do not apply."));
        }
        var findings =
                image.acls().sorted().stream()
                        .filter(acl -> acl.entry().permissionType() == AclPermissionType.DENY)
                        .flatMap(acl -> finding(acl).stream())
                        .limit(FINDINGS_MAX)
                        .toList();
        return findings.isEmpty() ? List.of(Check.ACLS.ok("No deny ACL is misspelled.")) : findings;
    }

    private static Optional<Finding> finding(AclBinding acl) {
        return AclValidation.storedProblem(acl)
                .map(problem ->
                        Check.ACLS.failed(
                                "The ACL that denies '%s' the operation %s on %s '%s' has no effect. %s"
                                        .formatted(
                                                acl.entry().principal(),
                                                JsonType.nameOf(acl.entry().operation()),
                                                JsonType.nameOf(acl.pattern().resourceType()),
                                                acl.pattern().name(),
                                                problem),
                                "Add the correct ACL with 'moldau acls deny', and then remove this one with 'moldau acls remove'."));
    }
}
