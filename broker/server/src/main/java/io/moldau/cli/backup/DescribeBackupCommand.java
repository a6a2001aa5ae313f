package io.moldau.cli.backup;

import io.moldau.broker.app.backup.BackupReports;
import io.moldau.cli.backup.client.BackupClient;
import io.moldau.cli.common.ClientOptions;
import io.moldau.cli.common.ExitStatus;
import io.moldau.cli.common.FormattedCommand;
import io.moldau.proto.backup.BackupCall;
import io.moldau.proto.backup.BackupContents;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "describe",
        description =
                "Show the partitions of a backup with their offsets and sizes, its numbers of users, ACLs and groups, and the fingerprint of its key.")
final class DescribeBackupCommand extends FormattedCommand {
    @Parameters(paramLabel = "ID", arity = "0..1", description = "the backup (default: the latest)")
    private @Nullable String id;

    @Mixin private ClientOptions connection;
    @Mixin private StoreOptions store;

    @Override
    protected int run() throws InterruptedException {
        var report =
                new ContentsReport(
                        store.isGiven()
                                ? store.read((objects, keys) ->
                                        BackupReports.contents(store.open(objects, keys, id)))
                                : fromCluster());
        if (asJson()) {
            printJson(report.asJson());
        } else {
            session().out().print(report.asText(session()));
        }
        return ExitStatus.OK;
    }

    private BackupContents fromCluster() throws InterruptedException {
        try (var client = new BackupClient(connection)) {
            return client.send(
                            BackupCall.newBuilder().setDescribe(Objects.requireNonNullElse(id, "")))
                    .getContents();
        }
    }
}
