package io.moldau.cli.admin;

import io.moldau.broker.admin.json.JsonType;
import io.moldau.broker.admin.model.Finding;
import io.moldau.broker.admin.model.Finding.Check;
import io.moldau.broker.admin.model.Finding.Status;
import io.moldau.broker.admin.route.PageFormats;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.ExitStatus;
import io.moldau.cli.endpoint.ListenerPages;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "check",
        description =
                "Check whether the cluster is ready for production: replicas, voters, racks, open ports, file descriptors, file systems, sync times, clocks and backups. The exit status is 0 if it is, 13 if a check has failed, and otherwise 11 if something could not be checked.")
final class CheckClusterCommand extends AdminCommand {
    /// Above the time that a node waits for the others.
    private static final int TIMEOUT_MS = 25_000;

    @Option(names = "--strict", description = "count warnings as failures")
    private boolean strict;

    @Option(
            names = "--skip",
            paramLabel = "CHECK",
            split = ",",
            description = "leave out a check whose risk you accept; repeatable")
    private final List<String> skipped = new ArrayList<>();

    private int status;

    @Override
    protected void run(Admin admin) throws Exception {
        var known = Stream.of(Check.values()).map(Check::id).toList();
        for (var name : skipped) {
            if (!known.contains(name)) {
                throw CliException.usage(
                        "There is no check %s; the checks are %s."
                                .formatted(name, String.join(", ", known)));
            }
        }
        var findings =
                read(admin).stream().filter(each -> !skipped.contains(each.check())).toList();
        var report = new CheckReport(findings);
        String verdict;
        String summary;
        if (report.has(Status.FAILED) || (strict && report.has(Status.WARNING))) {
            status = ExitStatus.NOT_READY;
            verdict = "not_ready";
            summary = "The cluster is not ready for production";
        } else if (report.has(Status.UNCHECKED)) {
            status = ExitStatus.UNCHECKED;
            verdict = JsonType.nameOf(Status.UNCHECKED);
            summary = "No check has failed, but not everything could be checked";
        } else {
            verdict = "ready";
            summary = "The cluster is ready for production";
        }
        if (asJson()) {
            var fields = new LinkedHashMap<String, Object>();
            fields.put("status", verdict);
            fields.put("findings", report.asObjects());
            fields.put("skipped", skipped);
            printJson(fields);
        } else {
            var skips =
                    skipped.isEmpty() ? "" : " Skipped: %s.".formatted(String.join(", ", skipped));
            printStatus("%s: %s.%s".formatted(summary, report.counts(), skips));
            print(report.table(), "");
        }
    }

    /// Any broker checks the whole cluster.
    private List<Finding> read(Admin admin) throws Exception {
        var pages =
                new ListenerPages(
                        admin, client().properties(Map.of("request.timeout.ms", TIMEOUT_MS)));
        var reasons = new LinkedHashSet<String>();
        for (int node :
                admin.describeCluster().nodes().get().stream().map(Node::id).sorted().toList()) {
            try {
                return PageFormats.CHECKS.read(
                        pages.read(node, PageFormats.CHECKS_PATH).lines().toList());
            } catch (CliException unavailable) {
                reasons.add(unavailable.getMessage());
            }
        }
        var message = reasons.isEmpty() ? "No broker is running." : String.join(" ", reasons);
        var remedy =
                "Repeat the check as a user with Describe and DescribeConfigs on the cluster, from a machine that reaches the brokers.";
        return Stream.of(Check.values()).map(check -> check.unchecked(message, remedy)).toList();
    }

    @Override
    protected int exitStatus() {
        return status;
    }
}
