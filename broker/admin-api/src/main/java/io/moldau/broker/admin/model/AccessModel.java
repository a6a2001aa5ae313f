package io.moldau.broker.admin.model;

import java.util.List;
import java.util.Map;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// Users, ACLs and quotas.
public final class AccessModel {
    private AccessModel() {}

    /// A SCRAM user.
    ///
    /// @param admin whether the user bypasses ACLs
    public record UserSummary(String name, List<String> mechanisms, boolean admin) {}

    /// Deletes a user with its Allow ACLs. They stay if `allow.everyone.if.no.acl.found` is true.
    ///
    /// @param keepAcls whether to keep the ACLs, for another credential or a later user of that
    ///   name
    public record UserRequest(String user, boolean keepAcls) {
        public UserRequest(String user) {
            this(user, false);
        }
    }

    /// Creates a user or changes the password, for both SCRAM mechanisms.
    ///
    /// @param keepMechanisms whether an existing user gets the password only for the mechanisms
    ///   that the user has, instead of for both
    public record SetPasswordRequest(String user, String password, boolean keepMechanisms) {
        public SetPasswordRequest(String user, String password) {
            this(user, password, false);
        }

        @Override
        public String toString() {
            return "SetPasswordRequest[user=" + user + "]";
        }
    }

    /// @param mechanism such as `SCRAM-SHA-512`
    /// @param storedKey the StoredKey (RFC 5802) of the expected password in Base64; null to learn
    ///   the salt first
    public record CredentialCheck(String user, String mechanism, @Nullable String storedKey) {
        @Override
        public String toString() {
            return "CredentialCheck[user=" + user + "]";
        }
    }

    /// @param credentials at most 1,000, each once
    public record CredentialChecks(List<CredentialCheck> credentials) {
        public static final int ITEMS_MAX = 1_000;
    }

    /// @param salt in Base64
    public record CredentialMatch(
            String user, String mechanism, String salt, int iterations, boolean matches) {}

    /// @param credentials those of the request that exist
    public record CredentialMatches(List<CredentialMatch> credentials) {}

    /// @param principal such as `User:edu`
    /// @param host `*`, an IP address or a CIDR range
    /// @param resourceName `kafka-cluster` for the cluster
    public record AclEntry(
            String principal,
            String host,
            AclOperation operation,
            AclPermissionType permission,
            ResourceType resourceType,
            String resourceName,
            PatternType patternType) {}

    /// @param host the client's IP address; by default only ACLs for all hosts apply
    public record ExplainAclRequest(
            String principal,
            @Nullable String host,
            AclOperation operation,
            ResourceType resourceType,
            String resourceName) {}

    /// @param acl the ACL that decided, if one did
    public record AclDecision(boolean allowed, String reason, @Nullable AclEntry acl) {}

    /// An operation that a node denied recently.
    ///
    /// @param request the name of the Kafka request
    public record Denial(
            int node,
            long lastAtMs,
            long count,
            String principal,
            String host,
            String clientId,
            String request,
            AclOperation operation,
            ResourceType resourceType,
            String resourceName,
            String reason) {}

    /// The quotas of an entity. A component of the entity is null if it is not part of it, and
    /// empty for the default.
    ///
    /// @param values by name, such as `producer_byte_rate`
    public record Quota(
            @Nullable String user,
            @Nullable String clientId,
            @Nullable String ip,
            Map<String, Double> values) {}

    /// The entity is named as in [Quota].
    ///
    /// @param reset the names of the quotas to remove
    public record AlterQuotaRequest(
            @Nullable String user,
            @Nullable String clientId,
            @Nullable String ip,
            Map<String, Double> set,
            List<String> reset) {}
}
