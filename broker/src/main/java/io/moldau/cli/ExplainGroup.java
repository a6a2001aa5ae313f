package io.moldau.cli;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "explain",
        description = {
            "Explain a group's rebalances: which members joined or left and why, how long consumption paused, which partitions moved, and which setting to change.",
            "The data comes from the admin endpoint (admin.listen) of the group's coordinator, which keeps the last 100 rebalances."
        })
final class ExplainGroup extends AdminCommand {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss", Locale.ROOT)
                    .withZone(ZoneId.systemDefault());

    private static final List<String> NUMBERS =
            List.of("node", "atMs", "epoch", "members", "stoodStillMs", "movedCount", "moreCauses");

    /// The interval at which `--follow` polls the coordinator.
    private static final long FOLLOW_MS = 1_000;

    @Parameters(paramLabel = "GROUP", description = "group id")
    private String group;

    @Option(
            names = "--follow",
            description = "print new rebalances until Ctrl-C; with JSON, one object per line")
    private boolean follow;

    /// One rebalance, as one row for each reason. Every row repeats the fields of the rebalance.
    private record Episode(List<Map<String, String>> causes) {
        String get(String field) {
            return causes.getFirst().get(field);
        }

        long number(String field) {
            return Long.parseLong(get(field));
        }
    }

    @Override
    protected void run(Admin admin) throws Exception {
        var node = coordinator(admin);
        var episodes = story(admin, node);
        if (follow) {
            tellAndFollow(admin, episodes, node);
        } else if (asJson()) {
            printJson(episodes.stream().map(ExplainGroup::asObject).toList());
        } else {
            tell(episodes, node);
        }
    }

    private void tellAndFollow(Admin admin, List<Episode> first, Node node) throws Exception {
        if (first.isEmpty()) {
            tell(first, node);
        }
        long toldMs = 0;
        for (var episodes = first; ; episodes = later(admin, toldMs)) {
            if (!episodes.isEmpty()) {
                tellOn(episodes, node);
                toldMs = episodes.getLast().number("atMs");
            }
            Thread.sleep(FOLLOW_MS);
        }
    }

    private void tellOn(List<Episode> episodes, Node node) {
        if (asJson()) {
            episodes.forEach(episode -> printJson(asObject(episode)));
        } else {
            tell(episodes, node);
        }
    }

    /// Returns the rebalances after `toldMs`. The result is empty while the coordinator changes;
    /// the new coordinator reports the change.
    private List<Episode> later(Admin admin, long toldMs) throws Exception {
        try {
            return story(admin, coordinator(admin)).stream()
                    .filter(episode -> episode.number("atMs") > toldMs)
                    .toList();
        } catch (CliException | ExecutionException notNow) {
            return List.of();
        }
    }

    private List<Episode> story(Admin admin, Node node) throws Exception {
        var path = "/groups?group=" + URLEncoder.encode(group, StandardCharsets.UTF_8);
        var episodes = episodes(OperatorPorts.lines(admin, node, path));
        for (var episode : episodes) {
            if (episode.number("node") != node.id()) {
                throw CliException.failure(
                        "Node %s has no admin endpoint: node %s uses its port. Set a different admin.listen for each node on a machine."
                                .formatted(node.id(), episode.get("node")));
            }
        }
        return episodes;
    }

    private Node coordinator(Admin admin) throws Exception {
        try {
            return admin.describeConsumerGroups(List.of(group))
                    .describedGroups()
                    .get(group)
                    .get()
                    .coordinator();
        } catch (ExecutionException failure) {
            throw GroupsCommand.about(group, failure);
        }
    }

    private static List<Episode> episodes(List<String> lines) {
        var head = lines.getFirst().split("\t", -1);
        var episodes = new LinkedHashMap<String, Episode>();
        for (var line : lines.subList(1, lines.size())) {
            var fields = line.split("\t", -1);
            var cause = new LinkedHashMap<String, String>();
            for (int i = 0; i < head.length; i++) {
                cause.put(head[i], fields[i]);
            }
            var time = cause.get("atMs") + " " + cause.get("epoch");
            episodes.computeIfAbsent(time, _ -> new Episode(new ArrayList<>())).causes().add(cause);
        }
        return List.copyOf(episodes.values());
    }

    private static Map<String, Object> asObject(Episode episode) {
        var object = new LinkedHashMap<String, Object>();
        NUMBERS.forEach(field -> object.put(field, episode.number(field)));
        object.put(
                "moved",
                episode.get("moved").isEmpty()
                        ? List.of()
                        : List.of(episode.get("moved").split(" ")));
        object.put(
                "causes",
                episode.causes().stream()
                        .map(cause -> {
                            var told = new LinkedHashMap<String, Object>();
                            for (var field : List.of("kind", "member", "client", "why", "advice")) {
                                told.put(field, cause.get(field));
                            }
                            return told;
                        })
                        .toList());
        return object;
    }

    private void tell(List<Episode> episodes, Node node) {
        if (episodes.isEmpty()) {
            done(
                    "Group %s has not rebalanced since node %s became its coordinator."
                            .formatted(group, node.id()));
            return;
        }
        var advice = new LinkedHashMap<String, Integer>();
        for (var episode : episodes) {
            done(session().bold(headline(episode)));
            for (var cause : episode.causes()) {
                if (!cause.get("kind").equals("called_back")) {
                    done("  " + cause.get("why"));
                }
                if (!cause.get("advice").isEmpty()) {
                    advice.merge(cause.get("advice"), 1, Integer::sum);
                }
            }
            if (episode.number("moreCauses") > 0) {
                done("  and %s more".formatted(episode.get("moreCauses")));
            }
        }
        if (!advice.isEmpty()) {
            done("");
            done(session().bold("Suggested changes"));
            advice.forEach((what, times) ->
                    done("  %s: %s".formatted(times == 1 ? "once" : times + " times", what)));
        }
    }

    private static String headline(Episode episode) {
        long members = episode.number("members");
        long moved = episode.number("movedCount");
        long stoodStillMs = episode.number("stoodStillMs");
        var line = new StringBuilder(TIME.format(Instant.ofEpochMilli(episode.number("atMs"))));
        line.append("  epoch ").append(episode.get("epoch")).append(", ");
        line.append(members == 0 ? "no members" : counted(members, "member"));
        if (moved > 0) {
            line.append(", ").append(counted(moved, "partition")).append(" moved (");
            line.append(episode.get("moved").replace(" ", ", "));
            line.append(moved > episode.get("moved").split(" ").length ? ", …)" : ")");
        }
        if (members > 0) {
            line.append(
                    stoodStillMs == 0
                            ? ", no pause"
                            : ", all members paused for %s ms".formatted(stoodStillMs));
        }
        return line.toString();
    }

    private static String counted(long count, String what) {
        return "%s %s%s".formatted(count, what, count == 1 ? "" : "s");
    }
}
