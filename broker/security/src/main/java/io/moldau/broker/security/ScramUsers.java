package io.moldau.broker.security;

import io.moldau.metadata.ClusterImage;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.jspecify.annotations.Nullable;

/// Looks up the SCRAM credentials of users.
@FunctionalInterface
public interface ScramUsers {
    /// @param mechanism `SCRAM-SHA-256` or `SCRAM-SHA-512`
    /// @return null if the user has no credential for the mechanism
    @Nullable ScramCredential find(String mechanism, String user);

    /// Returns a lookup that reads the users from the current metadata image.
    static ScramUsers of(Supplier<ClusterImage> image) {
        return (mechanism, name) -> {
            var user = image.get().user(name);
            var credential =
                    user == null
                            ? null
                            : user.credentials().get(ScramMechanism.fromMechanismName(mechanism));
            return credential == null
                    ? null
                    : new ScramCredential(
                            credential.salt().toByteArray(),
                            credential.storedKey().toByteArray(),
                            credential.serverKey().toByteArray(),
                            credential.iterations());
        };
    }
}
