package io.moldau.broker.api.security;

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
final class ScramAlteration {
    private final String name;
    private final Map<ScramMechanism, SaltedCredential> upsertions =
            new EnumMap<>(ScramMechanism.class);
    private final Set<ScramMechanism> deletions = EnumSet.noneOf(ScramMechanism.class);
    private Outcome.@Nullable Rejected rejection;

    private ScramAlteration(String name) {
        this.name = name;
        if (name.isEmpty()) {
            rejection =
                    new Outcome.Rejected(Errors.UNACCEPTABLE_CREDENTIAL, "The user name is empty.");
        }
    }

    /// Returns one alteration per user, in order of first appearance in the request.
    static Collection<ScramAlteration> of(AlterUserScramCredentialsRequestData request) {
        var alterations = new LinkedHashMap<String, ScramAlteration>();
        for (var deletion : request.deletions()) {
            alterations
                    .computeIfAbsent(deletion.name(), ScramAlteration::new)
                    .delete(ScramMechanism.fromType(deletion.mechanism()));
        }
        for (var upsertion : request.upsertions()) {
            alterations.computeIfAbsent(upsertion.name(), ScramAlteration::new).upsert(upsertion);
        }
        return alterations.values();
    }

    private void delete(ScramMechanism mechanism) {
        if (validate(mechanism)) {
            deletions.add(mechanism);
        }
    }

    private void upsert(ScramCredentialUpsertion upsertion) {
        var mechanism = ScramMechanism.fromType(upsertion.mechanism());
        if (validate(mechanism)) {
            upsertions.put(
                    mechanism,
                    SaltedPasswords.credential(
                            mechanism,
                            upsertion.iterations(),
                            upsertion.salt(),
                            upsertion.saltedPassword()));
        }
    }

    /// Returns false if the alteration is invalid. Only the first error is kept for the response.
    private boolean validate(ScramMechanism mechanism) {
        if (rejection == null && mechanism == ScramMechanism.UNKNOWN) {
            rejection =
                    new Outcome.Rejected(
                            Errors.UNSUPPORTED_SASL_MECHANISM,
                            "Unknown SCRAM mechanism; the supported mechanisms are SCRAM-SHA-256"
                                    + " and SCRAM-SHA-512.");
        } else if (rejection == null
                && (upsertions.containsKey(mechanism) || deletions.contains(mechanism))) {
            rejection =
                    new Outcome.Rejected(
                            Errors.DUPLICATE_RESOURCE,
                            "The request changes the credential of '%s' for %s twice."
                                    .formatted(name, mechanism.mechanismName()));
        }
        return rejection == null;
    }

    String name() {
        return name;
    }

    /// Returns the validation error, or null if the command should be submitted.
    Outcome.@Nullable Rejected rejection() {
        return rejection;
    }

    AlterUser command() {
        return new AlterUser(name, Map.copyOf(upsertions), Set.copyOf(deletions));
    }
}
