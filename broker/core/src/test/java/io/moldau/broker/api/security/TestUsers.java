package io.moldau.broker.api.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.kafka.clients.admin.ScramMechanism.SCRAM_SHA_256;
import static org.apache.kafka.clients.admin.ScramMechanism.SCRAM_SHA_512;

import io.moldau.metadata.UserImage;
import java.util.Map;

/// Users to start a node with, as `--add-scram` creates them.
public final class TestUsers {
    private TestUsers() {}

    /// A user with credentials for both SCRAM mechanisms.
    public static UserImage scram(String name, String password) {
        var bytes = password.getBytes(UTF_8);
        return new UserImage(
                name,
                Map.of(
                        SCRAM_SHA_256, SaltedPasswords.credential(SCRAM_SHA_256, 4096, bytes),
                        SCRAM_SHA_512, SaltedPasswords.credential(SCRAM_SHA_512, 4096, bytes)),
                false);
    }
}
