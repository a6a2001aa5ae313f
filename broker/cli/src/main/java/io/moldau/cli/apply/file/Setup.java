package io.moldau.cli.apply.file;

import io.moldau.metadata.QuotaEntity;
import io.moldau.metadata.QuotaKey;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.acl.AclBinding;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// What the files of `moldau apply` declare.
///
/// @param users by principal
/// @param listsUsers whether a file has the field `users`, which may be empty
/// @param subjects each follows the subjects that it refers to
/// @param cluster null if no file has the cluster's settings
/// @param registry the settings of the whole schema registry, as a subject with an empty name
@NullMarked
public record Setup(
        Ownership ownership,
        Map<String, Topic> topics,
        Map<String, User> users,
        boolean listsUsers,
        Map<QuotaEntity, Quota> quotas,
        Map<String, Settings> groups,
        Map<String, Subject> subjects,
        @Nullable Settings cluster,
        @Nullable Subject registry) {
    public static final String USER_PREFIX = "User:";

    /// How the files spell the default entity of a quota.
    public static final String DEFAULT_ENTITY = "<default>";

    /// Reads files and directories.
    ///
    /// @param readsPasswords false to treat each password as if it were set in another way
    /// @throws CliException if a file is missing or invalid
    public static Setup read(List<Path> paths, boolean readsPasswords) throws IOException {
        var reader = new SetupReader(readsPasswords);
        SetupFiles.documents(paths).forEach(reader::read);
        return reader.result();
    }

    /// Returns the name by which `owns` matches a principal.
    public static String nameOf(String principal) {
        return principal.startsWith(USER_PREFIX)
                ? principal.substring(USER_PREFIX.length())
                : principal;
    }

    /// An entry of a file.
    public interface Entry {
        Location location();
    }

    public record Topic(
            Location location,
            String name,
            @Nullable Integer partitions,
            @Nullable Integer replicationFactor,
            Map<String, String> config)
            implements Entry {}

    /// @param password null if the files do not have it
    /// @param hasPassword whether the user must have a SCRAM credential
    /// @param acls all ACLs of the user; null if the entry has no such list
    public record User(
            Location location,
            String principal,
            @Nullable String password,
            boolean hasPassword,
            @Nullable Set<AclBinding> acls)
            implements Entry {
        public String name() {
            return nameOf(principal);
        }

        @Override
        public String toString() {
            return principal;
        }
    }

    public record Quota(Location location, Map<QuotaKey, Double> limits) implements Entry {}

    public record Settings(Location location, Map<String, String> config) implements Entry {}

    /// @param versions the oldest first
    /// @param config the body of the registry's `PUT /config`
    public record Subject(
            Location location, String name, List<Version> versions, Map<String, Object> config)
            implements Entry {
        /// Returns the listed version that a reference to this subject means, unless it has a
        /// number.
        public Optional<Version> versionOf(Reference reference) {
            var file = reference.file();
            return versions.reversed().stream()
                    .filter(_ -> reference.version() == null)
                    .filter(each ->
                            file == null
                                    || SetupFiles.identityOf(file)
                                            .equals(SetupFiles.identityOf(each.file())))
                    .findFirst();
        }
    }

    /// @param body the fields of a registration, except for the references
    /// @param force whether the compatibility check is skipped
    public record Version(
            Location location,
            Path file,
            Map<String, Object> body,
            List<Reference> references,
            boolean force) {}

    /// Without `version` and `file`, it refers to the subject's last version.
    ///
    /// @param subject with its context
    /// @param file that of a version of a subject that the files list
    public record Reference(
            Location location,
            String name,
            String subject,
            @Nullable Integer version,
            @Nullable Path file) {}

    /// The name that decides who owns a quota: that of its user, or else of its client id or
    /// address.
    public record QuotaOwner(Ownership.Kind kind, String name) {
        public static QuotaOwner of(QuotaEntity entity) {
            var user = entity.user();
            var clientId = entity.clientId();
            boolean namesClient = clientId != null && clientId.value() != null;
            if (user != null && (user.value() != null || !namesClient)) {
                return new QuotaOwner(Ownership.Kind.USER, spell(user));
            }
            return clientId != null
                    ? new QuotaOwner(Ownership.Kind.CLIENT_ID, spell(clientId))
                    : new QuotaOwner(Ownership.Kind.IP, spell(Objects.requireNonNull(entity.ip())));
        }
    }

    public static String spell(QuotaEntity.Name name) {
        return Objects.requireNonNullElse(name.value(), DEFAULT_ENTITY);
    }
}
