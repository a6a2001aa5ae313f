package io.moldau.cli.quota;

import io.moldau.broker.quota.value.QuotaEntities;
import io.moldau.broker.quota.value.QuotaValues;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.CliException;
import io.moldau.cli.quota.StoredQuotas.Quota;
import io.moldau.cli.text.Table;
import io.moldau.metadata.QuotaEntity;
import io.moldau.metadata.QuotaEntity.Name;
import io.moldau.metadata.QuotaKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "explain",
        description = "Show which quotas apply to a client, and which others they override.")
@NullMarked
final class ExplainQuotasCommand extends AdminCommand {
    private static final QuotaEntity NO_ENTITY = new QuotaEntity(null, null, null);

    @Option(
            names = "--for-user",
            paramLabel = "NAME",
            description = "the client's user (default: ANONYMOUS, a client that does not log in)")
    private @Nullable String user;

    @Option(
            names = "--for-client-id",
            paramLabel = "ID",
            description = "its client id (default: one that no quota names)")
    private @Nullable String clientId;

    @Option(names = "--for-ip", paramLabel = "ADDRESS", description = "its IP address")
    private @Nullable String ip;

    /// @param matches the quotas of this type that match the client; the first one applies
    private record Row(QuotaKey key, List<Quota> matches) {
        QuotaEntity entity() {
            return matches.isEmpty() ? NO_ENTITY : matches.getFirst().entity();
        }
    }

    @Override
    protected void run(Admin admin) throws Exception {
        var client = new QuotaEntity(nameOf(user), nameOf(clientId), nameOf(ip));
        if (client.equals(NO_ENTITY)) {
            throw CliException.usage(
                    "Describe the client with --for-user, --for-client-id or --for-ip. --user is only the login of this command.");
        }
        CliException.rejectUsage(QuotaEntities.spellingProblem(client));
        if (ip != null && QuotaEntities.addressOf(client).isEmpty()) {
            throw CliException.usage("%s is not an IP address.".formatted(ip));
        }

        var stored = StoredQuotas.read(admin);
        var rows = new ArrayList<Row>();
        for (var key : QuotaKey.values()) {
            var entities = key == QuotaKey.CONNECTION_CREATION_RATE ? ofAddress() : ofClient();
            var matches = entities.stream().flatMap(entity -> stored.of(entity).stream());
            if (!entities.isEmpty()) {
                rows.add(new Row(key, matches.filter(quota -> quota.key() == key).toList()));
            }
        }
        var table =
                Table.of(rows)
                        .column("quota", row -> row.key().toString())
                        .column("limit", this::limit);
        QuotasCommand.withEntity(table, Row::entity, asJson())
                .column("sharedBy", row -> sharedBy(row.entity()))
                .column("overrides", this::overridden);
        print(table.build(), "");
        printAssumptions(stored);
    }

    private static @Nullable Name nameOf(@Nullable String name) {
        return name == null ? null : new Name(name);
    }

    private List<QuotaEntity> ofClient() {
        return user == null && clientId == null
                ? List.of()
                : QuotaEntities.matching(
                        Objects.requireNonNullElse(user, KafkaPrincipal.ANONYMOUS.getName()),
                        Objects.requireNonNullElse(clientId, ""));
    }

    private List<QuotaEntity> ofAddress() {
        return ip == null
                ? List.of()
                : List.of(QuotaEntity.ofIp(new Name(ip)), QuotaEntity.ofIp(Name.DEFAULT));
    }

    private @Nullable Object limit(Row row) {
        if (row.matches().isEmpty()) {
            return asJson() ? null : "unlimited";
        }
        var quota = row.matches().getFirst();
        return asJson() ? QuotaValues.number(quota.value()) : quota.limit();
    }

    /// Returns what the connections that count against one limit have in common.
    private static @Nullable String sharedBy(QuotaEntity entity) {
        if (entity.user() != null) {
            return entity.clientId() == null ? "user" : "user and client id";
        }
        if (entity.clientId() != null) {
            return "client id";
        }
        return entity.ip() == null ? null : "address";
    }

    private Object overridden(Row row) {
        var others =
                row.matches().stream()
                        .skip(1)
                        .map(quota ->
                                "%s of %s"
                                        .formatted(
                                                quota.limit(),
                                                QuotaEntities.describe(quota.entity())))
                        .toList();
        return asJson() ? others : String.join("; ", others);
    }

    /// Says so if the result could differ with the option that was left out.
    private void printAssumptions(StoredQuotas stored) {
        var entities = stored.all().stream().map(Quota::entity).toList();
        if (user == null
                && clientId != null
                && entities.stream().anyMatch(e -> isNamed(e.user()))) {
            printNotice("This is for a client that does not log in. Name a user with --for-user.");
        }
        if (clientId == null
                && user != null
                && entities.stream().anyMatch(e -> isNamed(e.clientId()))) {
            printNotice(
                    "This is for a client id that no quota names. Name one with --for-client-id.");
        }
    }

    private static boolean isNamed(@Nullable Name name) {
        return name != null && name.value() != null;
    }
}
