package io.moldau.broker.security;

import io.moldau.metadata.ClusterImage;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.jspecify.annotations.Nullable;

/// Who may log in with SCRAM.
@FunctionalInterface
public interface ScramUsers {
    /// @param mechanism `SCRAM-SHA-256` or `SCRAM-SHA-512`
    /// @return null for somebody unknown
    @Nullable ScramCredential find(String mechanism, String user);

    /// Those that the cluster keeps, at this moment.
    static ScramUsers of(Supplier<ClusterImage> image) {
        return (mechanism, name) -> {
            var user = image.get().user(name);
            var known =
                    user == null
                            ? null
                            : user.credentials().get(ScramMechanism.fromMechanismName(mechanism));
            return known == null
                    ? null
                    : new ScramCredential(
                            known.salt().toByteArray(),
                            known.storedKey().toByteArray(),
                            known.serverKey().toByteArray(),
                            known.iterations());
        };
    }
}
