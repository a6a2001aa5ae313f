package io.moldau.cli.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.metadata.SaltedCredential;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterUserScramCredentialsResult;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.UserScramCredentialAlteration;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Sets the passwords of `moldau apply`. A changed credential closes its connections, so all are
/// sent in one request, which may include the client's own, and the same password always yields the
/// same credential.
@NullMarked
final class PasswordBatch {
    private final Admin admin;
    private final Map<String, String> passwordsByUser;
    private @Nullable AlterUserScramCredentialsResult result;

    PasswordBatch(Admin admin, Map<String, String> passwordsByUser) {
        this.admin = admin;
        this.passwordsByUser = passwordsByUser;
    }

    /// Waits for the result of one user. The first call sends the request.
    void await(String user) throws ExecutionException, InterruptedException {
        if (result == null) {
            result = send(admin.describeCluster().clusterId().get());
        }
        Objects.requireNonNull(result.values().get(user)).get();
    }

    private AlterUserScramCredentialsResult send(String clusterId) {
        var upsertions = new ArrayList<UserScramCredentialAlteration>();
        passwordsByUser.forEach((user, password) -> {
            for (var mechanism : UsersCommand.ALL_MECHANISMS) {
                var info = new ScramCredentialInfo(mechanism, SaltedCredential.ITERATIONS_DEFAULT);
                var salt = salt(String.join(" ", clusterId, mechanism.mechanismName(), user));
                upsertions.add(
                        new UserScramCredentialUpsertion(
                                user, info, password.getBytes(UTF_8), salt));
            }
        });
        return admin.alterUserScramCredentials(upsertions);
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
