package io.moldau.broker.acl;

import java.util.Optional;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.NullMarked;

/// The ACLs that the commands and the admin API delete with a user, so that a later user of the
/// same name does not get its access. Kafka's request deletes only a credential, as in Kafka.
///
/// A deletion must give nobody more access. Deny ACLs therefore stay, and the callers delete none
/// where `allow.everyone.if.no.acl.found` would open a resource that loses its last ACL.
@NullMarked
public final class UserAcls {
    private UserAcls() {}

    /// Returns empty for the user `*`, because the ACLs with its name are those of all users.
    public static Optional<AclBindingFilter> allowing(String user) {
        var entries =
                new AccessControlEntryFilter(
                        KafkaPrincipal.USER_TYPE + ":" + user,
                        null,
                        AclOperation.ANY,
                        AclPermissionType.ALLOW);
        return user.equals("*")
                ? Optional.empty()
                : Optional.of(new AclBindingFilter(ResourcePatternFilter.ANY, entries));
    }
}
