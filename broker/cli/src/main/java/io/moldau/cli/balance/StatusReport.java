package io.moldau.cli.balance;

import io.moldau.cli.common.CliSession;
import io.moldau.cli.text.Table;
import io.moldau.log.explain.UnitFormat;
import io.moldau.metadata.MoveReason;
import io.moldau.metadata.balancer.BalancerStatus;
import io.moldau.metadata.balancer.BalancerStatus.Move;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.LongFunction;

/// Renders the balancer's status as text and as JSON.
record StatusReport(BalancerStatus status) {
    /// The rows of a table in `moldau balance status`. The plan and JSON have all that are known.
    private static final int STATUS_ROWS_MAX = 20;

    void printStatus(CliSession session) {
        var out = session.out();
        var progress = status.progress();
        out.println(
                (session.bold("The balancer is %s.".formatted(stateText())) + " " + status.detail())
                        .strip());
        if (progress.runningMoves() + progress.plannedMoves() > 0) {
            out.println(
                    "%s; %s running, %s planned"
                            .formatted(
                                    ProgressText.overall(progress),
                                    ProgressText.count(progress.runningMoves(), "move"),
                                    progress.plannedMoves()));
        }
        print(session, nodesText(), 0);
        print(session, runningText(), progress.runningMoves() - STATUS_ROWS_MAX);
        print(session, logDirMovesText(), 0);
        print(session, blocked(STATUS_ROWS_MAX), progress.blockedMoves() - STATUS_ROWS_MAX);
    }

    void printPlan(CliSession session) {
        var progress = status.progress();
        var out = session.out();
        if (progress.plannedMoves() == 0) {
            out.println(("No move is planned. " + status.detail()).strip());
        } else {
            out.println(
                    "%s would copy %s in about %s. The balancer is %s."
                            .formatted(
                                    ProgressText.count(progress.plannedMoves(), "planned move"),
                                    UnitFormat.size(progress.remainingBytes()),
                                    ProgressText.duration(Math.max(0, progress.remainingMs())),
                                    stateText()));
        }
        print(session, nodesText(), 0);
        print(session, plannedText(), progress.plannedMoves() - status.planned().size());
        print(
                session,
                blocked(BalancerStatus.LISTED_MAX),
                progress.blockedMoves() - status.blocked().size());
    }

    private String stateText() {
        return status.state() == BalancerStatus.State.BALANCED ? "idle" : name(status.state());
    }

    private static void print(CliSession session, Table table, int omittedRows) {
        if (!table.isEmpty()) {
            session.out().print("\n" + table.asText(session::bold));
        }
        if (omittedRows > 0) {
            session.out().println(session.dim("and %s more".formatted(omittedRows)));
        }
    }

    private Table nodesText() {
        var table = new Table("node", "state", "replicas", "leaders", "size", "diskUsed");
        for (var node : status.nodes()) {
            var now = node.current();
            var then = node.planned();
            table.row(
                    node.nodeId(),
                    name(node.state()),
                    change(now.replicas(), then.replicas(), Long::toString),
                    change(now.leaders(), then.leaders(), Long::toString),
                    change(now.bytes(), then.bytes(), UnitFormat::size),
                    node.diskUsedPercent() < 0 ? null : node.diskUsedPercent() + "%");
        }
        return table;
    }

    private static String change(long now, long planned, LongFunction<String> format) {
        var text = format.apply(now);
        return text.equals(format.apply(planned)) ? text : text + " -> " + format.apply(planned);
    }

    private Table runningText() {
        var table = new Table("partition", "from", "to", "reason", "size", "progress");
        for (var move : status.running().stream().limit(STATUS_ROWS_MAX).toList()) {
            var progress = ProgressText.bar(move.copiedBytes(), move.totalBytes());
            if (!move.waitingFor().isEmpty()) {
                progress += ", waiting for " + move.waitingFor();
            } else if (move.stalledMs() > ProgressText.STALLED_MS) {
                progress += ", stalled for " + ProgressText.duration(move.stalledMs());
            }
            table.row(
                    move.topic() + "-" + move.partition(),
                    move.source(),
                    move.target(),
                    describe(move.reason()),
                    UnitFormat.size(move.totalBytes()),
                    progress);
        }
        return table;
    }

    private Table plannedText() {
        var table = new Table("partition", "from", "to", "reason", "size");
        for (var move : status.planned()) {
            table.row(
                    move.topic() + "-" + move.partition(),
                    move.source(),
                    move.target(),
                    describe(move.reason()),
                    UnitFormat.size(move.totalBytes()));
        }
        return table;
    }

    private Table logDirMovesText() {
        var table = new Table("partition", "node", "from", "to", "size", "progress");
        for (var move : status.logDirMoves().stream().limit(STATUS_ROWS_MAX).toList()) {
            table.row(
                    move.topic() + "-" + move.partition(),
                    move.nodeId(),
                    move.source(),
                    move.target(),
                    UnitFormat.size(move.totalBytes()),
                    ProgressText.bar(move.copiedBytes(), move.totalBytes()));
        }
        return table;
    }

    private Table blocked(int rowsMax) {
        var table = new Table("blocked", "reason", "cause");
        status.blocked().stream()
                .limit(rowsMax)
                .forEach(move ->
                        table.row(
                                move.topic() + "-" + move.partition(),
                                describe(move.reason()),
                                move.cause()));
        return table;
    }

    private static String describe(MoveReason reason) {
        return switch (reason) {
            case RESTORE -> "node is offline";
            case DRAIN -> "node is drained";
            case REPLICATION_FACTOR -> "replication factor";
            case RACK -> "too few racks";
            case DISK_FULL -> "disk is full";
            case BYTES -> "uneven bytes";
            case REPLICAS -> "uneven replicas";
            case LEADERS -> "uneven leaders";
            case MANUAL -> "manual";
        };
    }

    private static String name(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    Map<String, Object> asObject() {
        var progress = status.progress();
        var object = new LinkedHashMap<String, Object>();
        object.put("state", name(status.state()));
        object.put("detail", status.detail());
        object.put("runningMoves", progress.runningMoves());
        object.put("plannedMoves", progress.plannedMoves());
        object.put("blockedMoves", progress.blockedMoves());
        object.put("copiedBytes", progress.copiedBytes());
        object.put("remainingBytes", progress.remainingBytes());
        object.put("remainingMs", progress.remainingMs() < 0 ? null : progress.remainingMs());
        object.put("nodes", nodeObjects());
        object.put("running", moveObjects(status.running()));
        object.put("planned", moveObjects(status.planned()));
        object.put("blocked", blockedObjects());
        object.put("logDirMoves", logDirMoveObjects());
        return object;
    }

    private Object nodeObjects() {
        var table =
                new Table(
                        "node",
                        "state",
                        "replicas",
                        "leaders",
                        "bytes",
                        "plannedReplicas",
                        "plannedLeaders",
                        "plannedBytes",
                        "diskUsedPercent");
        for (var node : status.nodes()) {
            table.row(
                    node.nodeId(),
                    name(node.state()),
                    node.current().replicas(),
                    node.current().leaders(),
                    node.current().bytes(),
                    node.planned().replicas(),
                    node.planned().leaders(),
                    node.planned().bytes(),
                    node.diskUsedPercent() < 0 ? null : node.diskUsedPercent());
        }
        return table.asObjects();
    }

    private static Object moveObjects(List<Move> moves) {
        var table =
                new Table(
                        "topic",
                        "partition",
                        "reason",
                        "from",
                        "to",
                        "copiedBytes",
                        "totalBytes",
                        "stalledMs",
                        "waitingFor");
        for (var move : moves) {
            table.row(
                    move.topic(),
                    move.partition(),
                    name(move.reason()),
                    move.source(),
                    move.target(),
                    move.copiedBytes(),
                    move.totalBytes(),
                    move.stalledMs(),
                    move.waitingFor().isEmpty() ? null : move.waitingFor());
        }
        return table.asObjects();
    }

    private Object blockedObjects() {
        var table = new Table("topic", "partition", "node", "reason", "cause");
        for (var move : status.blocked()) {
            table.row(
                    move.topic(),
                    move.partition(),
                    move.nodeId() < 0 ? null : move.nodeId(),
                    name(move.reason()),
                    move.cause());
        }
        return table.asObjects();
    }

    private Object logDirMoveObjects() {
        var table =
                new Table("topic", "partition", "node", "from", "to", "copiedBytes", "totalBytes");
        for (var move : status.logDirMoves()) {
            table.row(
                    move.topic(),
                    move.partition(),
                    move.nodeId(),
                    move.source(),
                    move.target(),
                    move.copiedBytes(),
                    move.totalBytes());
        }
        return table.asObjects();
    }
}
