package io.moldau.chaos.differential;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntityData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.OpData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData.ComponentData;
import org.apache.kafka.common.protocol.ApiKeys;

/// Requests that change and describe the quotas of a sequence's users.
///
/// A quota is either exceeded by any single request or by none, so that whether a response is
/// throttled does not depend on timing.
final class QuotaSteps {
    private static final double UNREACHABLE = 1e9;

    private static final List<Map.Entry<String, Double>> QUOTAS =
            List.of(
                    Map.entry("producer_byte_rate", UNREACHABLE),
                    Map.entry("consumer_byte_rate", UNREACHABLE),
                    Map.entry("request_percentage", UNREACHABLE),
                    Map.entry("controller_mutation_rate", UNREACHABLE));

    private static final List<Map.Entry<String, Double>> INVALID_QUOTAS =
            List.of(
                    Map.entry("producer_byte_rate", 0.0),
                    Map.entry("producer_byte_rate", 1.5),
                    Map.entry("consumer_byte_rate", -1.0),
                    Map.entry("consumer_byte_rate", 1e30),
                    Map.entry("connection_creation_rate", 10.0),
                    Map.entry("no_such_quota", 1.0));

    private final StepGenerator generator;

    QuotaSteps(StepGenerator generator) {
        this.generator = generator;
    }

    /// `ann` produces or fetches once under a quota of one byte per second, unless a more specific
    /// quota overrides it.
    List<RequestStep> exceed(RecordSteps records) {
        boolean produces = generator.chance(0.5);
        var key = produces ? "producer_byte_rate" : "consumer_byte_rate";
        var client = produces ? "p" : "c";
        var steps = new ArrayList<RequestStep>();
        steps.add(records.produce("q", "a", List.of(0), false, null).exact().withVersion(9));
        if (generator.chance(0.5)) {
            steps.add(
                    alter(
                            "ann",
                            generator.any(null, "client-id"),
                            generator.any(null, client),
                            List.of(Map.entry(key, UNREACHABLE)),
                            false,
                            false));
        }
        var secondType = generator.any(null, "client-id");
        var secondName = generator.any(null, client, "t");
        var quota = List.of(Map.entry(key, 1.0));
        steps.add(alter("ann", secondType, secondName, quota, false, false));
        var request =
                produces
                        ? records.produce(client, "a", List.of(0), false, null)
                        : records.fetchCommitted("a", List.of(0));
        steps.add(request.exact().as("ann"));
        steps.add(alter("ann", secondType, secondName, quota, true, false));
        return steps;
    }

    RequestStep alter() {
        var user = generator.any(UserSteps.USERS);
        var secondType =
                generator.chance(0.6)
                        ? null
                        : generator.chance(0.8)
                                ? "client-id"
                                : generator.any("ip", "user", "other");
        var secondName = generator.any(null, "p", "c", "t");
        var quotas =
                IntStream.range(0, generator.any(1, 1, 2))
                        .mapToObj(_ ->
                                generator.any(generator.chance(0.85) ? QUOTAS : INVALID_QUOTAS))
                        .toList();
        return alter(
                user, secondType, secondName, quotas, generator.chance(0.2), generator.chance(0.1));
    }

    /// @param secondType the entity's type in addition to the user; null for none
    /// @param secondName null for the default entity
    private RequestStep alter(
            String user,
            String secondType,
            String secondName,
            List<Map.Entry<String, Double>> quotas,
            boolean removes,
            boolean validateOnly) {
        return generator.exactStep(
                "admin",
                ApiKeys.ALTER_CLIENT_QUOTAS,
                (state, _) -> {
                    var entry = new AlterClientQuotasRequestData.EntryData();
                    entry.entity()
                            .add(
                                    new EntityData()
                                            .setEntityType("user")
                                            .setEntityName(state.onWire(user)));
                    if (secondType != null) {
                        entry.entity()
                                .add(
                                        new EntityData()
                                                .setEntityType(secondType)
                                                .setEntityName(
                                                        secondType.equals("user")
                                                                ? state.onWire("cid")
                                                                : secondName));
                    }
                    quotas.forEach(quota ->
                            entry.ops()
                                    .add(
                                            new OpData()
                                                    .setKey(quota.getKey())
                                                    .setValue(quota.getValue())
                                                    .setRemove(removes)));
                    return new AlterClientQuotasRequestData()
                            .setEntries(List.of(entry))
                            .setValidateOnly(validateOnly);
                });
    }

    RequestStep describe() {
        var user = generator.any(UserSteps.USERS);
        var secondType =
                generator.chance(0.5)
                        ? null
                        : generator.any("client-id", "client-id", "ip", "user", "other");
        byte matchType = generator.any((byte) 0, (byte) 1, (byte) 2, (byte) 2, (byte) 9);
        var match = (matchType == 0) == generator.chance(0.9) ? "p" : null;
        boolean isStrict = generator.chance(0.3);
        return generator.exactStep(
                "admin",
                ApiKeys.DESCRIBE_CLIENT_QUOTAS,
                (state, _) -> {
                    var request = new DescribeClientQuotasRequestData().setStrict(isStrict);
                    request.components()
                            .add(
                                    new ComponentData()
                                            .setEntityType("user")
                                            .setMatch(state.onWire(user)));
                    if (secondType != null) {
                        request.components()
                                .add(
                                        new ComponentData()
                                                .setEntityType(secondType)
                                                .setMatchType(matchType)
                                                .setMatch(match));
                    }
                    return request;
                });
    }
}
