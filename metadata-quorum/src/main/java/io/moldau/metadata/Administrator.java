package io.moldau.metadata;

import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.acl.AclBinding;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The metadata that one principal needs to log in and to manage users and ACLs.
///
/// @param user the SCRAM user that must have a credential for `mechanism`; empty if it needs none
/// @param acl null if it needs none
@NullMarked
public record Administrator(String user, ScramMechanism mechanism, @Nullable AclBinding acl) {
    public boolean existsIn(ClusterImage image) {
        var stored = image.user(user);
        return (user.isEmpty() || (stored != null && stored.credentials().containsKey(mechanism)))
                && (acl == null || image.acls().contains(acl));
    }
}
