package io.moldau.metadata.decision;

import static io.moldau.metadata.decision.Decision.done;
import static io.moldau.metadata.decision.Decision.rejected;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.MetadataCommand.AlterUser;
import io.moldau.metadata.MetadataCommand.EnsureUser;
import io.moldau.metadata.SaltedCredential;
import io.moldau.metadata.UserImage;
import java.util.EnumMap;
import java.util.Map;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;

/// Applies the commands that create, change and delete users and their SCRAM credentials.
final class UserDecisions {
    private UserDecisions() {}

    static Decision alter(AlterUser command, ClusterImage image) {
        var user = image.user(command.name());
        var credentials = new EnumMap<ScramMechanism, SaltedCredential>(ScramMechanism.class);
        if (user != null) {
            credentials.putAll(user.credentials());
        }
        for (var mechanism : command.deletions()) {
            if (credentials.remove(mechanism) == null) {
                return rejected(
                        image,
                        Errors.RESOURCE_NOT_FOUND,
                        "The user '%s' has no credential for %s."
                                .formatted(command.name(), mechanism.mechanismName()));
            }
        }
        var error = validationError(command.name(), command.upsertions());
        if (error != null) {
            return rejected(image, Errors.UNACCEPTABLE_CREDENTIAL, error);
        }
        credentials.putAll(command.upsertions());
        if (credentials.isEmpty()) {
            return remove(command.name(), image);
        }
        boolean admin = user != null && user.admin();
        return put(new UserImage(command.name(), Map.copyOf(credentials), admin), image);
    }

    /// A token's requester has received its HMAC, so those that the user requested for others end
    /// too.
    private static Decision remove(String name, ClusterImage image) {
        var edit = new ImageEdit(image).removeUser(name);
        if (image.user(name) != null && image.supports(FeatureLevel.TOKENS_END_WITH_USER)) {
            var principal = new KafkaPrincipal(KafkaPrincipal.USER_TYPE, name);
            for (var token : image.tokens().values()) {
                if (token.owner().equals(principal) || token.requester().equals(principal)) {
                    edit.removeToken(token.id());
                }
            }
        }
        return done(edit.build());
    }

    static Decision ensure(EnsureUser command, ClusterImage image) {
        var requested = command.user();
        var user = image.user(requested.name());
        if (user != null) {
            boolean admin = user.admin() || requested.admin();
            return put(new UserImage(user.name(), user.credentials(), admin), image);
        }
        var error =
                requested.credentials().isEmpty()
                        ? "A user must have at least one credential."
                        : validationError(requested.name(), requested.credentials());
        return error == null
                ? put(requested, image)
                : rejected(image, Errors.UNACCEPTABLE_CREDENTIAL, error);
    }

    private static Decision put(UserImage user, ClusterImage image) {
        return user.equals(image.user(user.name()))
                ? done(image)
                : done(new ImageEdit(image).put(user).build());
    }

    private static @Nullable String validationError(
            String name, Map<ScramMechanism, SaltedCredential> credentials) {
        if (name.isEmpty()) {
            return "The user name must not be empty.";
        }
        for (var credential : credentials.values()) {
            int iterations = credential.iterations();
            if (iterations < SaltedCredential.ITERATIONS_MIN
                    || iterations > SaltedCredential.ITERATIONS_MAX) {
                return "The number of iterations is %s, but must be between %s and %s."
                        .formatted(
                                iterations,
                                SaltedCredential.ITERATIONS_MIN,
                                SaltedCredential.ITERATIONS_MAX);
            }
        }
        return null;
    }
}
