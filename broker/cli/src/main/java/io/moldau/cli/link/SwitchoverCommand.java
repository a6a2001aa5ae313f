package io.moldau.cli.link;

import io.moldau.cli.common.CliException;
import io.moldau.metadata.link.Pairs;
import io.moldau.proto.link.CutoverResult;
import io.moldau.proto.link.LinkedTopic;
import io.moldau.proto.link.PairRole;
import io.moldau.proto.link.SwitchoverRequest;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;

/// `moldau link switchover`.
@NullMarked
@Command(
        name = "switchover",
        description = {
            "Make this standby the primary, and the primary its standby, without losing a record. It checks both clusters, stops the writes briefly, copies the rest and compares. A failure leaves the roles unchanged, and the command can be interrupted and repeated.",
            "moldau link switchover dr -b standby:9092"
        })
final class SwitchoverCommand extends CutoverCommand {
    @Override
    void run(LinkClient cluster) throws Exception {
        var accepted = accept().parse();
        var switchover =
                SwitchoverRequest.newBuilder()
                        .addAllAccepted(accepted.subjects())
                        .addAllAcceptedNames(accepted.names())
                        .setTimeoutMs(timeoutMs());
        var begun = cluster.send(request().setSwitchover(switchover));
        cluster.onBegun("switchover");
        if (begun.getCutoverId() == 0) {
            print(
                    "This cluster is the primary already.",
                    CutoverResult.getDefaultInstance(),
                    List.of());
            return;
        }
        var result = awaitEnd(cluster, begun);
        var after = cluster.describe(name(), true);
        boolean isOwn = result.getCutoverId() == begun.getCutoverId();
        if (isOwn && result.getError().isEmpty()) {
            print(
                    String.format(
                            Locale.ROOT,
                            "This cluster is now the primary, and the other one its standby. Writes were stopped for %.2f s.",
                            result.getStoppedMs() / 1000.0),
                    result,
                    after.getTopicsList().stream().map(LinkedTopic::getName).toList());
        } else if (isOwn && Pairs.is(after.getLinks(0), PairRole.STANDBY)) {
            if (result.hasComparison()) {
                printComparison(List.of(), result);
            }
            throw CliException.failure(describeFailure(result));
        } else {
            throw CliException.failure(
                    "Another command has changed the roles meanwhile; see 'moldau link status %s'."
                            .formatted(name()));
        }
    }

    private String describeFailure(CutoverResult result) {
        if (!result.getOutcomeUnknown()) {
            return "The switchover was rolled back: %s. The roles are unchanged, and the primary accepts writes."
                    .formatted(result.getError());
        }
        return "The outcome of the switchover is unknown: %s. %s Unless it has handed over, it accepts writes again at its next contact with this cluster, or after 10 s without one. Restore the connection and repeat this command, or run 'moldau link promote %s --force' if the primary is lost."
                .formatted(result.getError(), String.join(" ", result.getNoticesList()), name());
    }

    private void print(String message, CutoverResult result, Collection<String> topics) {
        boolean hasSwitched = result.getCutoverId() > 0;
        if (asJson()) {
            var object = jsonOf(topics, result);
            object.put("switched", hasSwitched);
            object.put("writesStoppedMs", result.getStoppedMs());
            printJson(object);
        } else if (hasSwitched) {
            printCutover(message, topics, result);
        } else {
            printResult(message, topics, List.of());
        }
    }
}
