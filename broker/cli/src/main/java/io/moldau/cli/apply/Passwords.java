package io.moldau.cli.apply;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.admin.model.AccessModel.CredentialCheck;
import io.moldau.broker.admin.model.AccessModel.CredentialChecks;
import io.moldau.broker.admin.model.AccessModel.CredentialMatch;
import io.moldau.cli.admin.UsersCommand;
import io.moldau.cli.apply.file.Setup;
import io.moldau.cli.common.Lookups;
import io.moldau.cli.common.ProgressLine;
import io.moldau.metadata.SaltedCredential;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.UserScramCredentialAlteration;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.jspecify.annotations.NullMarked;

/// Compares and sets passwords. Neither sends a password.
@NullMarked
final class Passwords {
    private Passwords() {}

    /// Returns the users that lack a mechanism, or whose credential is not that of their password.
    static List<Setup.User> differing(List<Setup.User> users, ClusterReader cluster)
            throws Exception {
        var differing = new ArrayList<Setup.User>();
        int done = 0;
        for (var batch :
                Lookups.batches(
                        users, CredentialChecks.ITEMS_MAX / UsersCommand.ALL_MECHANISMS.size())) {
            cluster.progress().show("Comparing passwords " + ProgressLine.bar(done, users.size()));
            var passwords = new HashMap<String, String>();
            var questions = new ArrayList<CredentialCheck>();
            for (var user : batch) {
                passwords.put(user.name(), Objects.requireNonNull(user.password()));
                UsersCommand.ALL_MECHANISMS.forEach(mechanism ->
                        questions.add(
                                new CredentialCheck(user.name(), mechanism.mechanismName(), null)));
            }
            var guesses =
                    cluster.api().checkCredentials(questions).parallelStream()
                            .map(stored ->
                                    guess(
                                            stored,
                                            Objects.requireNonNull(passwords.get(stored.user()))))
                            .toList();
            var matches =
                    cluster.api().checkCredentials(guesses).stream()
                            .filter(CredentialMatch::matches)
                            .collect(
                                    Collectors.groupingBy(
                                            CredentialMatch::user, Collectors.counting()));
            batch.stream()
                    .filter(user ->
                            matches.getOrDefault(user.name(), 0L)
                                    < UsersCommand.ALL_MECHANISMS.size())
                    .forEach(differing::add);
            done += batch.size();
        }
        return differing;
    }

    private static CredentialCheck guess(CredentialMatch stored, String password) {
        try {
            var formatter =
                    new ScramFormatter(
                            org.apache.kafka.common.security.scram.internals.ScramMechanism
                                    .forMechanismName(stored.mechanism()));
            var salted =
                    formatter.hi(
                            password.getBytes(UTF_8),
                            Base64.getDecoder().decode(stored.salt()),
                            stored.iterations());
            var key = formatter.storedKey(formatter.clientKey(salted));
            return new CredentialCheck(
                    stored.user(), stored.mechanism(), Base64.getEncoder().encodeToString(key));
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException("the JDK does not provide SHA-2", impossible);
        }
    }

    /// A changed credential closes its connections. The same password therefore always yields the
    /// same credential, for a cluster that cannot compare them.
    static List<UserScramCredentialAlteration> upsertions(Setup.User user, String clusterId) {
        var upsertions = new ArrayList<UserScramCredentialAlteration>();
        for (var mechanism : UsersCommand.ALL_MECHANISMS) {
            var info = new ScramCredentialInfo(mechanism, SaltedCredential.ITERATIONS_DEFAULT);
            var salt = salt(String.join(" ", clusterId, mechanism.mechanismName(), user.name()));
            upsertions.add(
                    new UserScramCredentialUpsertion(
                            user.name(),
                            info,
                            Objects.requireNonNull(user.password()).getBytes(UTF_8),
                            salt));
        }
        return upsertions;
    }

    /// A salt must be unique, but is not secret: a node sends it to any client that names the user.
    private static byte[] salt(String owner) {
        try {
            var digest = MessageDigest.getInstance("SHA-256").digest(owner.getBytes(UTF_8));
            return HexFormat.of().formatHex(digest, 0, 16).getBytes(UTF_8);
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("the JDK does not provide SHA-256", impossible);
        }
    }
}
