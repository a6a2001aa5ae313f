package io.moldau.chaos.differential;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialDeletion;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;

/// Requests that change and describe SCRAM credentials. They are never mutated, because a changed
/// name could be used by another sequence.
final class UserSteps {
    /// The users that send requests.
    static final List<String> USERS = List.of("ann", "bob");

    /// The password with which all users authenticate.
    static final String PASSWORD = "secret";

    private final Draw draw;

    UserSteps(Draw draw) {
        this.draw = draw;
    }

    static ScramMechanism mechanismOf(String user) {
        return user.equals("ann") ? ScramMechanism.SCRAM_SHA_256 : ScramMechanism.SCRAM_SHA_512;
    }

    Step createInitial() {
        return draw.exactStep(
                "admin",
                ApiKeys.ALTER_USER_SCRAM_CREDENTIALS,
                (memory, _) ->
                        new AlterUserScramCredentialsRequestData()
                                .setUpsertions(
                                        USERS.stream()
                                                .map(user ->
                                                        upsertion(
                                                                memory.onWire(user),
                                                                mechanismOf(user),
                                                                PASSWORD))
                                                .toList()));
    }

    private static ScramCredentialUpsertion upsertion(
            String onWire, ScramMechanism mechanism, String password) {
        var salt = ScramLogin.SALT.getBytes(StandardCharsets.UTF_8);
        return new ScramCredentialUpsertion()
                .setName(onWire)
                .setMechanism(mechanism.type())
                .setIterations(ScramLogin.ITERATIONS)
                .setSalt(salt)
                .setSaltedPassword(
                        ScramLogin.salted(mechanism, password, salt, ScramLogin.ITERATIONS));
    }

    Step alter() {
        var changes = IntStream.range(0, draw.any(1, 1, 2)).mapToObj(_ -> change()).toList();
        return draw.exactStep(
                "admin",
                ApiKeys.ALTER_USER_SCRAM_CREDENTIALS,
                (memory, _) -> {
                    var request = new AlterUserScramCredentialsRequestData();
                    changes.forEach(change -> change.accept(memory, request));
                    return request;
                });
    }

    private BiConsumer<Memory, AlterUserScramCredentialsRequestData> change() {
        var user = draw.any("ann", "bob", "bob", "cid", "cid", "");
        var mechanism = draw.any(ScramMechanism.values());
        byte type = draw.chance(0.9) ? mechanism.type() : draw.any((byte) 0, (byte) 9);
        boolean deletes = draw.chance(0.3);
        var password = draw.chance(0.8) ? PASSWORD : "other";
        int iterations =
                draw.chance(0.8) ? ScramLogin.ITERATIONS : draw.any(4095, 16_384, 16_385, -1);
        return (memory, request) -> {
            var name = user.isEmpty() ? "" : memory.onWire(user);
            if (deletes) {
                request.deletions()
                        .add(new ScramCredentialDeletion().setName(name).setMechanism(type));
            } else {
                request.upsertions()
                        .add(
                                upsertion(name, mechanism, password)
                                        .setMechanism(type)
                                        .setIterations(iterations));
            }
        };
    }

    Step describe() {
        // A null list is not generated: Kafka does not respond if it rejects such a request.
        var users =
                draw.any(
                        List.<String>of(),
                        List.of("ann"),
                        List.of("bob", "cid"),
                        List.of("bob", "bob"));
        return draw.exactStep(
                "admin",
                ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS,
                (memory, _) ->
                        new DescribeUserScramCredentialsRequestData()
                                .setUsers(
                                        users.stream()
                                                .map(user ->
                                                        new DescribeUserScramCredentialsRequestData
                                                                        .UserName()
                                                                .setName(memory.onWire(user)))
                                                .toList()));
    }
}
