package io.moldau.broker.app;

import io.moldau.broker.acl.NameSpelling;
import io.moldau.broker.api.security.SaltedPasswords;
import io.moldau.broker.app.exit.ExitReason;
import io.moldau.broker.app.exit.StartupException;
import io.moldau.broker.config.InitialUser;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand.EnsureUser;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.SaltedCredential;
import io.moldau.metadata.UserImage;
import io.moldau.metadata.link.Pairs;
import io.moldau.proto.link.PairRole;
import io.moldau.quorum.MetadataQuorum;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates the users that the node was started with.
final class InitialUserCreator {
    private static final Logger LOGGER = LoggerFactory.getLogger(InitialUserCreator.class);

    /// The start does not wait longer for a quorum that has lost its majority.
    private static final long TIMEOUT_MS = 10_000;

    private InitialUserCreator() {}

    /// A user that exists is accepted with any name, so that a node that an earlier version has
    /// started with it starts again.
    static void rejectMisspelled(List<UserImage> requested, ClusterImage image) {
        for (var user : requested) {
            var problem = NameSpelling.scramUserProblem(user.name());
            if (problem.isPresent() && image.user(user.name()) == null) {
                throw new StartupException(ExitReason.BAD_SETTING, problem.get());
            }
        }
    }

    /// Returns true if [#ensure] or [#seed] may still create a user.
    static boolean isAnyMissing(
            List<UserImage> requested, List<InitialUser> initial, ClusterImage image) {
        return ownsUsers(image)
                && (requested.stream().anyMatch(user -> !exists(user, image))
                        || initial.stream().anyMatch(user -> image.user(user.name()) == null));
    }

    /// In a pair, the users are those of the primary.
    private static boolean ownsUsers(ClusterImage image) {
        var link = image.links().pairLink();
        return link == null || Pairs.is(link, PairRole.PRIMARY);
    }

    /// Creates the missing users and waits for the result.
    static void ensure(MetadataQuorum quorum, List<UserImage> requested) {
        if (!ownsUsers(quorum.image())) {
            requested.stream()
                    .filter(user -> !exists(user, quorum.image()))
                    .forEach(user ->
                            LOGGER.atWarn()
                                    .addKeyValue("user", user.name())
                                    .log(
                                            "initial user not created: this cluster has the users of its primary; add the user there"));
            return;
        }
        var creations =
                requested.stream()
                        .filter(user -> !exists(user, quorum.image()))
                        .map(user -> create(quorum, user))
                        .toArray(CompletableFuture<?>[]::new);
        CompletableFuture.allOf(creations)
                .exceptionally(_ -> null)
                .completeOnTimeout(null, TIMEOUT_MS, TimeUnit.MILLISECONDS)
                .join();
    }

    /// Creates the users of a new cluster. Does nothing if the cluster has users, so that a joining
    /// node does not recreate a deleted user.
    static void seed(MetadataQuorum quorum, List<InitialUser> initial) {
        if (!quorum.image().users().isEmpty()) {
            return;
        }
        var credentials = new TreeMap<String, Map<ScramMechanism, SaltedCredential>>();
        for (var user : initial) {
            var mechanism = ScramMechanism.fromMechanismName(user.mechanism());
            var password = user.password().value().getBytes(StandardCharsets.UTF_8);
            credentials
                    .computeIfAbsent(user.name(), _ -> new HashMap<>())
                    .put(
                            mechanism,
                            SaltedPasswords.credential(
                                    mechanism, SaltedCredential.ITERATIONS_DEFAULT, password));
        }
        ensure(
                quorum,
                credentials.entrySet().stream()
                        .map(user ->
                                new UserImage(user.getKey(), Map.copyOf(user.getValue()), false))
                        .toList());
    }

    private static CompletableFuture<?> create(MetadataQuorum quorum, UserImage user) {
        return quorum.submit(new EnsureUser(user))
                .whenComplete((outcome, error) -> {
                    // A command whose outcome is unknown may have been applied.
                    if (error != null && !exists(user, quorum.image())) {
                        logFailure(user, error.getMessage());
                    } else if (outcome instanceof Outcome.Rejected(_, var message)) {
                        logFailure(user, message);
                    }
                });
    }

    private static boolean exists(UserImage requested, ClusterImage image) {
        var user = image.user(requested.name());
        return user != null && (user.admin() || !requested.admin());
    }

    private static void logFailure(UserImage user, String reason) {
        LOGGER.atError()
                .addKeyValue("user", user.name())
                .addKeyValue("reason", reason)
                .log("failed to create an initial user; restart the node to retry");
    }
}
