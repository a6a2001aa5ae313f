package io.moldau.cli.compat;

import io.moldau.cli.common.CliException;
import io.moldau.cli.text.TextOutput;
import io.moldau.metadata.SaltedCredential;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialAlteration;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.errors.ResourceNotFoundException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.quota.ClientQuotaFilterComponent;

/// `kafka-configs` for users, clients and IP addresses: quotas and SCRAM credentials.
record KafkaQuotaConfigs(Admin admin, List<ConfigEntity> entities) {
    private static final Pattern CREDENTIAL =
            Pattern.compile("(?:iterations=(\\d{1,9}),)?password=(.*)");

    private static String quotaType(ConfigEntity entity) {
        return entity.type().equals("clients")
                ? ClientQuotaEntity.CLIENT_ID
                : entity.singularType();
    }

    /// Only users with a name have credentials.
    private boolean selectsUsers() {
        return entities.size() == 1
                && entities.getFirst().type().equals("users")
                && !entities.getFirst().isDefault();
    }

    void describe(TextOutput out) throws Exception {
        var filter =
                ClientQuotaFilter.containsOnly(
                        entities.stream().map(KafkaQuotaConfigs::component).toList());
        admin.describeClientQuotas(filter)
                .entities()
                .get()
                .forEach((entity, quotas) -> {
                    var values =
                            quotas.entrySet().stream()
                                    .map(Object::toString)
                                    .collect(Collectors.joining(", "));
                    out.println("Quota configs for %s are %s".formatted(label(entity), values));
                });
        if (selectsUsers()) {
            describeCredentials(out);
        }
    }

    private static ClientQuotaFilterComponent component(ConfigEntity entity) {
        if (entity.name() == null) {
            return ClientQuotaFilterComponent.ofEntityType(quotaType(entity));
        }
        return entity.isDefault()
                ? ClientQuotaFilterComponent.ofDefaultEntity(quotaType(entity))
                : ClientQuotaFilterComponent.ofEntity(quotaType(entity), entity.name());
    }

    private static String label(ClientQuotaEntity entity) {
        return Stream.of(ClientQuotaEntity.USER, ClientQuotaEntity.CLIENT_ID, ClientQuotaEntity.IP)
                .filter(entity.entries()::containsKey)
                .map(type -> {
                    var kind = type.equals(ClientQuotaEntity.USER) ? "user-principal" : type;
                    var name = entity.entries().get(type);
                    return name == null ? "the default " + kind : "%s '%s'".formatted(kind, name);
                })
                .collect(Collectors.joining(", "));
    }

    private void describeCredentials(TextOutput out) throws Exception {
        var result =
                admin.describeUserScramCredentials(
                        Stream.ofNullable(entities.getFirst().name()).toList());
        for (var user : result.users().get()) {
            try {
                var credentials =
                        result.description(user).get().credentialInfos().stream()
                                .map(info ->
                                        info.mechanism().mechanismName()
                                                + "=iterations="
                                                + info.iterations())
                                .collect(Collectors.joining(", "));
                out.println(
                        "SCRAM credential configs for user-principal '%s' are %s"
                                .formatted(user, credentials));
            } catch (ExecutionException failure) {
                if (!(failure.getCause() instanceof ResourceNotFoundException)) {
                    throw failure;
                }
            }
        }
    }

    void alter(Map<String, String> additions, List<String> deletions) throws Exception {
        var keys = Stream.concat(additions.keySet().stream(), deletions.stream()).toList();
        if (keys.stream().noneMatch(KafkaQuotaConfigs::isMechanism)) {
            alterQuotas(additions, deletions);
        } else if (selectsUsers() && keys.stream().allMatch(KafkaQuotaConfigs::isMechanism)) {
            alterCredentials(entities.getFirst().name(), additions, deletions);
        } else {
            throw CliException.usage(
                    "SCRAM credentials are changed for one named user, and not together with"
                            + " quotas.");
        }
    }

    private static boolean isMechanism(String key) {
        return ScramMechanism.fromMechanismName(key) != ScramMechanism.UNKNOWN;
    }

    private void alterQuotas(Map<String, String> additions, List<String> deletions)
            throws Exception {
        var names = new HashMap<String, String>();
        entities.forEach(
                entity -> names.put(quotaType(entity), entity.isDefault() ? null : entity.name()));
        var operations = new ArrayList<ClientQuotaAlteration.Op>();
        additions.forEach((key, value) ->
                operations.add(new ClientQuotaAlteration.Op(key, quota(key, value))));
        deletions.forEach(key -> operations.add(new ClientQuotaAlteration.Op(key, null)));
        var alteration = new ClientQuotaAlteration(new ClientQuotaEntity(names), operations);
        admin.alterClientQuotas(List.of(alteration)).all().get();
    }

    /// The message omits the value, which is a password if the mechanism is misspelled.
    private static double quota(String key, String value) {
        try {
            return Double.parseDouble(value);
        } catch (NumberFormatException notANumber) {
            throw CliException.usage(
                    "%s is neither a quota with a numeric value nor a SCRAM mechanism."
                            .formatted(key));
        }
    }

    /// One request for each mechanism: a request may change only one credential of a user.
    private void alterCredentials(
            String user, Map<String, String> additions, List<String> deletions) throws Exception {
        var alterations = new ArrayList<UserScramCredentialAlteration>();
        additions.forEach((mechanism, value) -> alterations.add(upsertion(user, mechanism, value)));
        deletions.forEach(mechanism ->
                alterations.add(
                        new UserScramCredentialDeletion(
                                user, ScramMechanism.fromMechanismName(mechanism))));
        for (var alteration : alterations) {
            admin.alterUserScramCredentials(List.of(alteration)).all().get();
        }
    }

    private static UserScramCredentialUpsertion upsertion(
            String user, String mechanism, String value) {
        var parts = CREDENTIAL.matcher(value);
        if (!parts.matches()) {
            throw CliException.usage(
                    "%s takes [password=…] or [iterations=…,password=…].".formatted(mechanism));
        }
        int iterations =
                parts.group(1) == null
                        ? SaltedCredential.ITERATIONS_MIN
                        : Integer.parseInt(parts.group(1));
        return new UserScramCredentialUpsertion(
                user,
                new ScramCredentialInfo(ScramMechanism.fromMechanismName(mechanism), iterations),
                parts.group(2));
    }
}
