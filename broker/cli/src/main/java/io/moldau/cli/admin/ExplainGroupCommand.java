package io.moldau.cli.admin;

import io.moldau.broker.admin.json.JsonType;
import io.moldau.broker.admin.json.JsonWriter;
import io.moldau.broker.admin.model.GroupModel.Rebalance;
import io.moldau.broker.admin.model.GroupModel.RebalanceCause;
import io.moldau.broker.admin.model.LagModel.LagExplanation;
import io.moldau.broker.admin.model.PositionModel.GroupPositions;
import io.moldau.broker.admin.model.PositionModel.PositionsRequest;
import io.moldau.broker.admin.model.RecordModel.DataFormat;
import io.moldau.broker.text.ControlCharacters;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.OffsetLookups;
import io.moldau.cli.endpoint.DiagnosticsCommand;
import io.moldau.cli.text.Table;
import io.moldau.cli.text.Words;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "explain",
        description = {
            "Explain why a group lags, with its lag over time and the member of each partition.",
            "Where it is stuck, shows the record, whether it decodes, and the command that skips it.",
            "Then lists its rebalances: which members joined or left and why, how long"
                    + " consumption paused, which partitions moved, and which setting to change.",
            "For a share group, also shows the record and the member that hold each partition back.",
            "The cluster keeps the last 100 rebalances. The JSON output has the lag only with --lag, and the records only with --records."
        })
final class ExplainGroupCommand extends DiagnosticsCommand {
    private static final DateTimeFormatter TIME_FORMAT =
            DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss", Locale.ROOT)
                    .withZone(ZoneId.systemDefault());

    /// The interval at which `--follow` polls the coordinator.
    private static final long FOLLOW_INTERVAL_MS = 1_000;

    /// After more, the verdict has left the screen.
    private static final int REBALANCES_PER_SCREEN = 5;

    @Parameters(paramLabel = "GROUP", description = "group id")
    private String group;

    @Option(
            names = "--follow",
            description = "print new rebalances until Ctrl-C; with JSON, one object per line")
    private boolean follow;

    @Option(names = "--lag", description = "print only the lag and its causes")
    private boolean onlyLag;

    @Option(names = "--records", description = "print only the records at which the group is stuck")
    private boolean onlyRecords;

    @Option(
            names = {"-t", "--topic"},
            paramLabel = "TOPIC:P",
            description = "like --records, for this partition, whatever the group's progress")
    private String topic;

    @Option(
            names = "--value-format",
            paramLabel = "FORMAT",
            description =
                    "the format that the values must have, as in consume (default: the topic's)")
    private DataFormat valueFormat;

    @Option(names = "--key-format", paramLabel = "FORMAT", description = "the same for keys")
    private DataFormat keyFormat;

    /// What the group assigns to its members.
    private String movedUnit = "partition";

    @Override
    protected void run(Admin admin) throws Exception {
        if (onlyLag && follow) {
            throw CliException.usage("--follow prints only rebalances; use it without --lag.");
        }
        boolean printsRecords = onlyRecords || topic != null;
        if (printsRecords && (onlyLag || follow)) {
            throw CliException.usage("Use --records and --topic without --lag and --follow.");
        }
        var node = coordinator(admin);
        if (printsRecords) {
            printRecords(admin);
            return;
        }
        if (onlyLag) {
            printLag(admin, diagnostics(admin).lag(group));
            return;
        }
        String verdict = null;
        if (!follow && !asJson()) {
            try {
                var lag = diagnostics(admin).lag(group);
                printLag(admin, lag);
                verdict = lag.findings().getFirst().title();
            } catch (CliException unavailable) {
                printNotice("moldau: The lag is not explained. " + unavailable.getMessage());
            }
        }
        var rebalances = diagnostics(admin).rebalances(group);
        var share =
                follow
                        ? Optional.<ShareGroupReport>empty()
                        : ShareGroupReport.find(admin, diagnostics(admin), group);
        if (share.isPresent()) {
            printOmission(share.get().offline(), "Records in flight there are not shown.");
            printShareGroup(share.get(), rebalances, node);
        } else if (follow) {
            printAndFollow(admin, rebalances, node);
        } else if (asJson()) {
            printJson(rebalances.stream().map(ExplainGroupCommand::asObject).toList());
        } else {
            printStatus(session().bold("Rebalances"));
            printRebalances(rebalances, node);
        }
        if (verdict != null && rebalances.size() > REBALANCES_PER_SCREEN) {
            printStatus("");
            printStatus(session().bold(verdict + ".") + " To see only the lag, add --lag.");
        }
    }

    private GroupPositions positions(Admin admin) throws Exception {
        var selected = topic == null ? null : OffsetLookups.selectOnePartition(admin, topic);
        return diagnostics(admin)
                .positions(
                        new PositionsRequest(
                                group,
                                selected == null ? null : selected.topic(),
                                selected == null ? null : selected.partition(),
                                keyFormat,
                                valueFormat));
    }

    private void printRecords(Admin admin) throws Exception {
        var found = positions(admin);
        if (asJson()) {
            session().out().println(JsonWriter.write(JsonType.of(GroupPositions.class), found));
        } else if (found.positions().isEmpty()) {
            printStatus(
                    "No record was found at which group %s is stuck; --topic TOPIC:P shows its next one."
                            .formatted(group));
        } else {
            new PositionReport(session()).print(found);
        }
    }

    private void printLag(Admin admin, LagExplanation lag) throws Exception {
        lag.unavailableNodes()
                .forEach(each ->
                        printNotice(
                                "moldau: %s Its part of the earlier lag is missing."
                                        .formatted(each.reason())));
        if (asJson()) {
            session().out().println(JsonWriter.write(JsonType.of(LagExplanation.class), lag));
        } else {
            var report = new LagReport(lag);
            report.printFindings(session());
            if (lag.partitions().stream().anyMatch(each -> each.cause() != null)) {
                try {
                    new PositionReport(session()).print(positions(admin));
                } catch (CliException unavailable) {
                    printNotice("moldau: The records are not shown. " + unavailable.getMessage());
                }
            }
            report.printFigures(session());
        }
    }

    private void printShareGroup(ShareGroupReport report, List<Rebalance> rebalances, Node node) {
        if (asJson()) {
            var object = new LinkedHashMap<String, Object>();
            object.put("oldestRecords", report.oldestRecords());
            object.put(
                    "rebalances", rebalances.stream().map(ExplainGroupCommand::asObject).toList());
            printJson(object);
        } else {
            report.explain(session());
            printStatus(session().bold("Rebalances"));
            printRebalances(rebalances, node);
        }
    }

    private void printAndFollow(Admin admin, List<Rebalance> first, Node node) throws Exception {
        if (first.isEmpty()) {
            printRebalances(first, node);
        }
        long lastPrintedMs = 0;
        for (var rebalances = first; ; rebalances = rebalancesAfter(admin, lastPrintedMs)) {
            if (!rebalances.isEmpty()) {
                printUpdates(rebalances, node);
                lastPrintedMs = rebalances.getLast().atMs();
            }
            Thread.sleep(FOLLOW_INTERVAL_MS);
        }
    }

    private void printUpdates(List<Rebalance> rebalances, Node node) {
        if (asJson()) {
            rebalances.forEach(rebalance -> printJson(asObject(rebalance)));
        } else {
            printRebalances(rebalances, node);
        }
    }

    /// Returns the rebalances after `lastPrintedMs`. The result is empty while the coordinator
    /// changes; the new coordinator reports the change.
    private List<Rebalance> rebalancesAfter(Admin admin, long lastPrintedMs) throws Exception {
        try {
            return diagnostics(admin).rebalances(group).stream()
                    .filter(rebalance -> rebalance.atMs() > lastPrintedMs)
                    .toList();
        } catch (CliException unavailable) {
            return List.of();
        }
    }

    private Node coordinator(Admin admin) throws Exception {
        var share = ShareGroupReport.describe(admin, group);
        if (share.isPresent()) {
            return share.get().coordinator();
        }
        var streams = StreamsGroupReport.describe(admin, group, false);
        if (streams.isPresent()) {
            movedUnit = "task";
            return streams.get().coordinator();
        }
        return GroupsCommand.describe(admin, group).coordinator();
    }

    private static Map<String, Object> asObject(Rebalance rebalance) {
        var object = new LinkedHashMap<String, Object>();
        object.put("node", rebalance.node());
        object.put("atMs", rebalance.atMs());
        object.put("epoch", rebalance.epoch());
        object.put("members", rebalance.members());
        object.put("movedCount", rebalance.movedCount());
        object.put("moreCauses", rebalance.moreCauses());
        object.put("pausedMs", rebalance.pausedMs());
        object.put("moved", rebalance.moved());
        var causes =
                Table.of(rebalance.causes())
                        .column("type", RebalanceCause::type)
                        .column("member", RebalanceCause::member)
                        .column("client", RebalanceCause::client)
                        .column("advice", RebalanceCause::advice)
                        .column("reason", RebalanceCause::reason);
        object.put("causes", causes.asObjects());
        return object;
    }

    private void printRebalances(List<Rebalance> rebalances, Node node) {
        if (rebalances.isEmpty()) {
            printStatus(
                    "No rebalance of group %s is recorded; its coordinator is node %s."
                            .formatted(group, node.id()));
            return;
        }
        var advice = new LinkedHashMap<String, Integer>();
        for (var rebalance : rebalances) {
            printStatus(session().bold(headline(rebalance)));
            for (var reason : rebalance.causes()) {
                if (!reason.type().equals("rejoin_requested")) {
                    printStatus("  " + ControlCharacters.replace(reason.reason()));
                }
                if (!reason.advice().isEmpty()) {
                    advice.merge(reason.advice(), 1, Integer::sum);
                }
            }
            if (rebalance.moreCauses() > 0) {
                printStatus("  and %s more".formatted(rebalance.moreCauses()));
            }
        }
        if (!advice.isEmpty()) {
            printStatus("");
            printStatus(session().bold("Suggested changes"));
            advice.forEach((suggestion, count) ->
                    printStatus(
                            "  %s: %s"
                                    .formatted(
                                            count == 1 ? "once" : count + " times", suggestion)));
        }
    }

    private String headline(Rebalance rebalance) {
        long members = rebalance.members();
        long moved = rebalance.movedCount();
        long pausedMs = rebalance.pausedMs();
        var line = new StringBuilder(TIME_FORMAT.format(Instant.ofEpochMilli(rebalance.atMs())));
        line.append("  epoch ").append(rebalance.epoch()).append(", ");
        line.append(members == 0 ? "no members" : Words.count(members, "member"));
        if (moved > 0) {
            line.append(", ").append(Words.count(moved, movedUnit)).append(" moved (");
            line.append(ControlCharacters.replace(String.join(", ", rebalance.moved())));
            line.append(moved > rebalance.moved().size() ? ", …)" : ")");
        }
        if (members > 0) {
            line.append(
                    pausedMs == 0
                            ? ", no pause"
                            : ", all members paused for %s ms".formatted(pausedMs));
        }
        return line.toString();
    }
}
