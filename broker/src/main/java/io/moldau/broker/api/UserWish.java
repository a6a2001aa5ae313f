package io.moldau.broker.api;

import io.moldau.metadata.MetadataCommand.AlterUser;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.SaltedCredential;
import java.util.Collection;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The SCRAM credential changes that one request makes for one user.
final class UserWish {
    private final String name;
    private final Map<ScramMechanism, SaltedCredential> given = new EnumMap<>(ScramMechanism.class);
    private final Set<ScramMechanism> taken = EnumSet.noneOf(ScramMechanism.class);
    private Outcome.@Nullable Refused refusal;

    private UserWish(String name) {
        this.name = name;
        if (name.isEmpty()) {
            refusal =
                    new Outcome.Refused(Errors.UNACCEPTABLE_CREDENTIAL, "The user name is empty.");
        }
    }

    /// Returns one alteration per user, in order of first appearance in the request.
    static Collection<UserWish> of(AlterUserScramCredentialsRequestData request) {
        var wishes = new LinkedHashMap<String, UserWish>();
        for (var deletion : request.deletions()) {
            wishes.computeIfAbsent(deletion.name(), UserWish::new)
                    .take(ScramMechanism.fromType(deletion.mechanism()));
        }
        for (var upsertion : request.upsertions()) {
            wishes.computeIfAbsent(upsertion.name(), UserWish::new).give(upsertion);
        }
        return wishes.values();
    }

    private void take(ScramMechanism mechanism) {
        if (isNew(mechanism)) {
            taken.add(mechanism);
        }
    }

    private void give(ScramCredentialUpsertion upsertion) {
        var mechanism = ScramMechanism.fromType(upsertion.mechanism());
        if (isNew(mechanism)) {
            given.put(
                    mechanism,
                    SaltedPasswords.credential(
                            mechanism,
                            upsertion.iterations(),
                            upsertion.salt(),
                            upsertion.saltedPassword()));
        }
    }

    /// Returns false if the alteration is invalid. Only the first error is kept for the response.
    private boolean isNew(ScramMechanism mechanism) {
        if (refusal == null && mechanism == ScramMechanism.UNKNOWN) {
            refusal =
                    new Outcome.Refused(
                            Errors.UNSUPPORTED_SASL_MECHANISM,
                            "Unknown SCRAM mechanism; the supported mechanisms are SCRAM-SHA-256 and SCRAM-SHA-512.");
        } else if (refusal == null && (given.containsKey(mechanism) || taken.contains(mechanism))) {
            refusal =
                    new Outcome.Refused(
                            Errors.DUPLICATE_RESOURCE,
                            "The request changes the credential of '%s' for %s twice."
                                    .formatted(name, mechanism.mechanismName()));
        }
        return refusal == null;
    }

    String name() {
        return name;
    }

    /// Returns the validation error, or null if the command should be submitted.
    Outcome.@Nullable Refused refusal() {
        return refusal;
    }

    AlterUser command() {
        return new AlterUser(name, Map.copyOf(given), Set.copyOf(taken));
    }
}
