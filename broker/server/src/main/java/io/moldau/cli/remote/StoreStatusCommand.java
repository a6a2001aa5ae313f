package io.moldau.cli.remote;

import io.moldau.cli.backup.client.BackupClient;
import io.moldau.cli.common.CliException;
import io.moldau.cli.text.Table;
import java.util.Locale;
import picocli.CommandLine.Command;

@Command(
        name = "status",
        description =
                "Show which store one broker uses, whether the cluster owns its objects there, and the progress of a move. 'moldau cluster health' covers all brokers.")
final class StoreStatusCommand extends ClusterStoreCommand {
    @Override
    protected void run(BackupClient client) throws InterruptedException {
        var status = status(client);
        var metadata = status.getMetadata();
        var move = metadata.hasMove() ? describeMove(status) : null;
        var state = status.getState().name().toLowerCase(Locale.ROOT);
        var table =
                new Table("node", "store", "nextStore", "state", "move")
                        .row(
                                status.getNodeId(),
                                status.getUrl(),
                                status.getNextUrl().isEmpty() ? null : status.getNextUrl(),
                                state,
                                move);
        if (asJson()) {
            var fields = table.asObjects().getFirst();
            fields.put("problem", status.getProblem().isEmpty() ? null : status.getProblem());
            printJson(fields);
        } else {
            print(table, "");
        }
        if (!metadata.getMove().getProgress().getProblem().isEmpty()) {
            printNotice(
                    "The move makes no progress: %s."
                            .formatted(metadata.getMove().getProgress().getProblem()));
        } else if (metadata.hasFailedMove() && move == null) {
            printNotice("The last move was not completed. " + metadata.getFailedMove().getError());
        }
        if (status.getUsesNext()) {
            printNotice(MoveStoreCommand.NEXT_STEPS);
        }
        if (!status.getProblem().isEmpty()) {
            throw CliException.failure(status.getProblem() + ".");
        }
    }
}
