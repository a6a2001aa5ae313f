package io.moldau.cli.link;

import static io.moldau.cli.text.Words.count;

import io.moldau.broker.text.ShellWords;
import io.moldau.cli.common.CliSession;
import io.moldau.cli.text.Table;
import io.moldau.env.UnitFormat;
import io.moldau.proto.link.Failback;
import io.moldau.proto.link.FailbackPlan;
import io.moldau.proto.link.PartitionPlan;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/// Formats the plan or the report of a failback.
@NullMarked
record FailbackOutput(Failback failback, String address) {
    private static final int EXPORTS_SHOWN_MAX = 10;

    private FailbackPlan plan() {
        return failback.getPlan();
    }

    private boolean isSaved() {
        return failback.getPhaseValue() >= Failback.Phase.SAVED_VALUE;
    }

    void print(CliSession session) {
        var out = session.out();
        var table =
                new Table(
                        "topic",
                        "partition",
                        "offsets",
                        isSaved() ? "saved" : "to save",
                        "to copy",
                        "note");
        for (var each : plan().getPartitionsList()) {
            table.row(
                    each.getTopic(),
                    each.getPartition(),
                    each.getSaveFrom() < each.getSaveTo()
                            ? "%s to %s".formatted(each.getSaveFrom(), each.getSaveTo() - 1)
                            : "",
                    each.getRecords(),
                    UnitFormat.size(each.getCopyBytes()),
                    noteOf(each.getReason()));
        }
        if (!table.isEmpty()) {
            out.print(table.asText(session::bold));
            printOmitted(session, plan().getOmittedPartitions(), "partition");
            out.println("");
        }
        if (plan().getReplacedCount() > 0) {
            out.println(
                    isSaved()
                            ? "Only this cluster had the following. Schemas were added to the primary, and the rest was replaced:"
                            : "Only this cluster has the following. Schemas are added to the primary, and the rest is replaced:");
            plan().getReplacedList().forEach(line -> out.println("- " + Table.printable(line)));
            printOmitted(session, plan().getOmittedReplaced(), "item");
            out.println("");
        }
        printTotals(session);
    }

    private static void printOmitted(CliSession session, long count, String noun) {
        if (count > 0) {
            session.out().println("The report omits %s.".formatted(count(count, "more " + noun)));
        }
    }

    private void printTotals(CliSession session) {
        var out = session.out();
        var records = count(plan().getTotalRecords(), "record");
        var bytes = UnitFormat.size(plan().getTotalCopyBytes());
        if (!isSaved()) {
            out.println(
                    "The failback saves up to %s that the primary lacks, and copies %s."
                            .formatted(records, bytes));
            return;
        }
        out.println(
                "Saved %s that the primary lacks. The difference to copy was %s."
                        .formatted(records, bytes));
        var exports = exports();
        if (!exports.isEmpty()) {
            out.println(
                    exports.size() > EXPORTS_SHOWN_MAX
                            ? "Export them with one command for each topic, such as:"
                            : "Export them with:");
            exports.stream().limit(EXPORTS_SHOWN_MAX).forEach(line -> out.println("  " + line));
        }
    }

    private List<String> exports() {
        return plan().getPartitionsList().stream()
                .filter(each -> isSaved() && each.getRecords() > 0)
                .map(each ->
                        "moldau strays export %s -b %s"
                                .formatted(each.getTopic(), ShellWords.quote(address)))
                .distinct()
                .toList();
    }

    private static String noteOf(PartitionPlan.Reason reason) {
        return switch (reason) {
            case NONE, UNRECOGNIZED -> "";
            case ONLY_IN_PRIMARY -> "new in the primary";
            case ONLY_HERE -> "deleted: the primary lacks this topic, or has another of its name";
            case MORE_PARTITIONS_HERE -> "copied again: the primary's topic has fewer partitions";
            case NOTHING_IN_COMMON -> "copied again: no record is known to be in both clusters";
            case DELETED_IN_PRIMARY -> "copied again: the primary has deleted the common records";
            case DELETED_HERE ->
                    "copied again: this cluster has deleted records that the primary has";
            case COMPACTED_HERE -> "copied again: saved records may have replaced older values";
            case MISSED_TOMBSTONES -> "copied again: the primary may have removed tombstones";
        };
    }

    Map<String, Object> asObject(String link, String state) {
        var object = new LinkedHashMap<String, Object>();
        object.put("link", link);
        object.put("state", state);
        object.put("saved", isSaved());
        object.put("records", plan().getTotalRecords());
        object.put("copyBytes", plan().getTotalCopyBytes());
        object.put(
                "partitions",
                Table.of(plan().getPartitionsList())
                        .column("topic", PartitionPlan::getTopic)
                        .column("partition", PartitionPlan::getPartition)
                        .column("fromOffset", PartitionPlan::getSaveFrom)
                        .column("endOffset", PartitionPlan::getSaveTo)
                        .column("records", PartitionPlan::getRecords)
                        .column("copyBytes", PartitionPlan::getCopyBytes)
                        .column("reason", each -> each.getReason().name().toLowerCase(Locale.ROOT))
                        .asObjects());
        object.put("omittedPartitions", plan().getOmittedPartitions());
        object.put("replaced", List.copyOf(plan().getReplacedList()));
        object.put("omittedReplaced", plan().getOmittedReplaced());
        object.put("exportCommands", exports());
        return object;
    }
}
