package io.moldau.metadata;

import static io.moldau.metadata.Decision.done;
import static io.moldau.metadata.Decision.refused;

import io.moldau.metadata.MetadataCommand.AlterUser;
import io.moldau.metadata.MetadataCommand.EnsureUser;
import java.util.EnumMap;
import java.util.Map;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.protocol.Errors;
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
        for (var mechanism : command.taken()) {
            if (credentials.remove(mechanism) == null) {
                return refused(
                        image,
                        Errors.RESOURCE_NOT_FOUND,
                        "The user '%s' has no credential for %s."
                                .formatted(command.name(), mechanism.mechanismName()));
            }
        }
        var wrong = unacceptable(command.name(), command.given());
        if (wrong != null) {
            return refused(image, Errors.UNACCEPTABLE_CREDENTIAL, wrong);
        }
        credentials.putAll(command.given());
        if (credentials.isEmpty()) {
            return done(new ImageEdit(image).removeUser(command.name()).done());
        }
        boolean admin = user != null && user.admin();
        return put(new UserImage(command.name(), Map.copyOf(credentials), admin), image);
    }

    static Decision ensure(EnsureUser command, ClusterImage image) {
        var wanted = command.user();
        var user = image.user(wanted.name());
        if (user != null) {
            boolean admin = user.admin() || wanted.admin();
            return put(new UserImage(user.name(), user.credentials(), admin), image);
        }
        var wrong =
                wanted.credentials().isEmpty()
                        ? "A user must have at least one credential."
                        : unacceptable(wanted.name(), wanted.credentials());
        return wrong == null
                ? put(wanted, image)
                : refused(image, Errors.UNACCEPTABLE_CREDENTIAL, wrong);
    }

    private static Decision put(UserImage user, ClusterImage image) {
        return user.equals(image.user(user.name()))
                ? done(image)
                : done(new ImageEdit(image).put(user).done());
    }

    private static @Nullable String unacceptable(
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
