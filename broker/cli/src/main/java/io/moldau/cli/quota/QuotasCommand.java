package io.moldau.cli.quota;

import io.moldau.broker.quota.value.QuotaEntities;
import io.moldau.broker.quota.value.QuotaValues;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.CommandGroup;
import io.moldau.cli.quota.StoredQuotas.Quota;
import io.moldau.cli.text.Table;
import io.moldau.metadata.QuotaEntity;
import io.moldau.metadata.QuotaEntity.Name;
import io.moldau.metadata.QuotaKey;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaAlteration.Op;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "quotas",
        description = "List, set and delete the quotas of users, client ids and IP addresses.",
        subcommands = {
            QuotasCommand.ListQuotas.class,
            QuotasCommand.SetQuotas.class,
            QuotasCommand.DeleteQuotas.class,
            ExplainQuotasCommand.class
        })
@NullMarked
public final class QuotasCommand extends CommandGroup {
    /// Begins a table with the columns of the entity. JSON has them as the admin API does.
    static <T> Table.Builder<T> withEntity(
            Table.Builder<T> table, Function<T, QuotaEntity> entity, boolean asJson) {
        return table.column("user", row -> cell(entity.apply(row).user(), asJson))
                .column("clientId", row -> cell(entity.apply(row).clientId(), asJson))
                .column("ip", row -> cell(entity.apply(row).ip(), asJson));
    }

    private static @Nullable Object cell(@Nullable Name name, boolean asJson) {
        return asJson ? QuotaEntities.toJson(name) : name;
    }

    /// The quotas of one entity change atomically.
    private static void alter(
            Admin admin, List<Quota> quotas, Function<Quota, @Nullable Double> newValue)
            throws Exception {
        var operations = new HashMap<QuotaEntity, List<Op>>();
        for (var quota : quotas) {
            operations
                    .computeIfAbsent(quota.entity(), _ -> new ArrayList<>())
                    .add(new Op(quota.key().toString(), newValue.apply(quota)));
        }
        var alterations = new ArrayList<ClientQuotaAlteration>();
        operations.forEach((entity, ops) ->
                alterations.add(new ClientQuotaAlteration(QuotaEntities.toKafka(entity), ops)));
        admin.alterClientQuotas(alterations).all().get();
    }

    private static String describe(Quota quota) {
        return "%s of %s".formatted(quota.key(), QuotaEntities.describe(quota.entity()));
    }

    @Command(name = "list", description = "List all quotas, or those that match the options.")
    static final class ListQuotas extends AdminCommand {
        @Mixin private EntityOptions entity = new EntityOptions();

        @Override
        protected void run(Admin admin) throws Exception {
            var filter = entity.filter();
            var stored = StoredQuotas.read(admin);
            var table =
                    withEntity(Table.of(stored.containing(filter)), Quota::entity, asJson())
                            .column("quota", quota -> quota.key().toString())
                            .column(
                                    "limit",
                                    quota ->
                                            asJson()
                                                    ? QuotaValues.number(quota.value())
                                                    : quota.limit());
            print(
                    table.build(),
                    stored.all().isEmpty()
                            ? "There are no quotas. Set one with: moldau quotas set --for-user NAME producer_byte_rate=10MiB"
                            : "No quota names %s. To see which others apply, use: moldau quotas explain"
                                    .formatted(QuotaEntities.describe(filter)));
        }
    }

    @Command(
            name = "set",
            description = {
                "Set quotas of a user, a client id, both together, or an IP address.",
                "Each node enforces them separately. The entity's other quotas stay."
            })
    static final class SetQuotas extends AdminCommand {
        @Mixin private EntityOptions entity = new EntityOptions();

        @Parameters(
                paramLabel = "QUOTA=LIMIT",
                arity = "1..*",
                description =
                        "producer_byte_rate or consumer_byte_rate, in bytes per second or as a size such as 10MiB; request_percentage; controller_mutation_rate; for an address, connection_creation_rate")
        private Map<String, String> limits = new HashMap<>();

        @Override
        protected void run(Admin admin) throws Exception {
            var named = entity.required();
            CliException.rejectUsage(QuotaEntities.spellingProblem(named));
            var values = new EnumMap<QuotaKey, Double>(QuotaKey.class);
            limits.forEach((name, text) -> {
                var key = QuotaValues.key(name);
                values.put(key, QuotaValues.parse(key, text));
            });

            // An address keeps the spelling with which it is stored, or it would have two quotas.
            var before = StoredQuotas.read(admin).of(named);
            var spellings =
                    before.isEmpty()
                            ? List.of(named)
                            : before.stream().map(Quota::entity).distinct().toList();
            var quotas = new ArrayList<Quota>();
            for (var spelling : spellings) {
                values.forEach((key, value) -> quotas.add(new Quota(spelling, key, value)));
            }
            alter(admin, quotas, Quota::value);

            for (var quota : quotas) {
                var previous =
                        before.stream()
                                .filter(old -> old.key() == quota.key())
                                .findFirst()
                                .map(old -> " It was %s.".formatted(old.limit()));
                printStatus(
                        "Set %s to %s on each node.%s"
                                .formatted(describe(quota), quota.limit(), previous.orElse("")));
            }
        }
    }

    @Command(name = "delete", description = "Delete quotas of one entity.")
    static final class DeleteQuotas extends AdminCommand {
        @Mixin private EntityOptions entity = new EntityOptions();

        @Parameters(
                paramLabel = "QUOTA",
                arity = "0..*",
                description = "quota names (default: all quotas of the entity)")
        private List<String> names = new ArrayList<>();

        @Override
        protected void run(Admin admin) throws Exception {
            var named = entity.required();
            var keys = names.stream().map(QuotaValues::key).toList();
            var quotas =
                    StoredQuotas.read(admin).of(named).stream()
                            .filter(quota -> keys.isEmpty() || keys.contains(quota.key()))
                            .toList();
            for (var key : keys) {
                if (quotas.stream().noneMatch(quota -> quota.key() == key)) {
                    throw missing(key.toString(), named);
                }
            }
            if (quotas.isEmpty()) {
                throw missing("quota", named);
            }

            alter(admin, quotas, _ -> null);
            for (var quota : quotas) {
                printStatus("Deleted %s. It was %s.".formatted(describe(quota), quota.limit()));
            }
        }

        private static CliException missing(String quota, QuotaEntity entity) {
            return CliException.failure(
                    "There is no %s of %s, so nothing was deleted. See: moldau quotas list"
                            .formatted(quota, QuotaEntities.describe(entity)));
        }
    }
}
