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

    private final StepGenerator generator;
    private boolean keepsTokenOwners;

    UserSteps(StepGenerator generator) {
        this.generator = generator;
    }

    /// Only Moldau removes the tokens of a user that is deleted.
    void keepTokenOwners() {
        keepsTokenOwners = true;
    }

    static ScramMechanism mechanismOf(String user) {
        return user.equals("ann") ? ScramMechanism.SCRAM_SHA_256 : ScramMechanism.SCRAM_SHA_512;
    }

    RequestStep createInitial() {
        return generator.exactStep(
                "admin",
                ApiKeys.ALTER_USER_SCRAM_CREDENTIALS,
                (state, _) ->
                        new AlterUserScramCredentialsRequestData()
                                .setUpsertions(
                                        USERS.stream()
                                                .map(user ->
                                                        upsertion(
                                                                state.onWire(user),
                                                                mechanismOf(user),
                                                                PASSWORD))
                                                .toList()));
    }

    private static ScramCredentialUpsertion upsertion(
            String onWire, ScramMechanism mechanism, String password) {
        var salt = ScramTestClient.SALT.getBytes(StandardCharsets.UTF_8);
        return new ScramCredentialUpsertion()
                .setName(onWire)
                .setMechanism(mechanism.type())
                .setIterations(ScramTestClient.ITERATIONS)
                .setSalt(salt)
                .setSaltedPassword(
                        ScramTestClient.salted(
                                mechanism, password, salt, ScramTestClient.ITERATIONS));
    }

    RequestStep alter() {
        var changes = IntStream.range(0, generator.any(1, 1, 2)).mapToObj(_ -> change()).toList();
        return generator.exactStep(
                "admin",
                ApiKeys.ALTER_USER_SCRAM_CREDENTIALS,
                (state, _) -> {
                    var request = new AlterUserScramCredentialsRequestData();
                    changes.forEach(change -> change.accept(state, request));
                    return request;
                });
    }

    private BiConsumer<SequenceState, AlterUserScramCredentialsRequestData> change() {
        var user = generator.any("ann", "bob", "bob", "cid", "cid", "");
        var mechanism = generator.any(ScramMechanism.values());
        byte type = generator.chance(0.9) ? mechanism.type() : generator.any((byte) 0, (byte) 9);
        boolean deletes = generator.chance(0.3) && !(keepsTokenOwners && USERS.contains(user));
        var password = generator.chance(0.8) ? PASSWORD : "other";
        int iterations =
                generator.chance(0.8)
                        ? ScramTestClient.ITERATIONS
                        : generator.any(4095, 16_384, 16_385, -1);
        return (state, request) -> {
            var name = user.isEmpty() ? "" : state.onWire(user);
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

    RequestStep describe() {
        // A null list is not generated: Kafka does not respond if it rejects such a request.
        var users =
                generator.any(
                        List.<String>of(),
                        List.of("ann"),
                        List.of("bob", "cid"),
                        List.of("bob", "bob"));
        return generator.exactStep(
                "admin",
                ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS,
                (state, _) ->
                        new DescribeUserScramCredentialsRequestData()
                                .setUsers(
                                        users.stream()
                                                .map(user ->
                                                        new DescribeUserScramCredentialsRequestData
                                                                        .UserName()
                                                                .setName(state.onWire(user)))
                                                .toList()));
    }
}
