package io.moldau.benchmarks.features;

import static io.moldau.benchmarks.features.Population.Kind.GROUPS;
import static io.moldau.benchmarks.features.Population.Kind.QUOTAS;
import static io.moldau.benchmarks.features.Population.Kind.SUBJECTS;
import static io.moldau.benchmarks.features.Population.Kind.TOPICS;

import io.moldau.benchmarks.compare.BrokerType;
import io.moldau.benchmarks.compare.Cluster;
import io.moldau.benchmarks.compare.Measurement;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/// The requests of the console's pages with all their tabs, and other reads of the admin API, on a
/// [Population]. The requests of a case are sent one after another.
@NullMarked
final class ConsoleCases {
    private static final String API = "/api/v1";

    /// The requests for which a node reuses a report that is less than a second old.
    private static final Pattern REPORTED = Pattern.compile("/cluster|/(topics|groups)[?]limit.*");

    private ConsoleCases() {}

    static List<Case> all() {
        var topic = "/topics/" + Population.topic(0);
        var group = "/groups/" + Population.WIDE_GROUP;
        return List.of(
                page(
                        "console: overview",
                        "/permissions",
                        "/cluster/role",
                        "/cluster",
                        "/cluster/traffic",
                        "/balancer",
                        "/moves"),
                page(
                        "console: topics",
                        "/topics?limit=50&sort=sizeBytes&descending=true",
                        "/trash"),
                page(
                        "console: a topic",
                        topic,
                        topic + "/partitions",
                        topic + "/records",
                        topic + "/configs",
                        topic + "/producers",
                        topic + "/segments",
                        "/groups?topic=" + Population.topic(0)),
                page("console: groups", "/groups?limit=50&sort=lagRecords&descending=true"),
                page(
                        "console: a group on all topics",
                        group,
                        group + "/offsets?limit=50",
                        group + "/lag",
                        group + "/positions",
                        group + "/rebalances",
                        group + "/offset-history"),
                page(
                        "console: schemas",
                        "/schemas?limit=50",
                        "/schemas/" + Population.topic(0) + "-value"),
                page(
                        "console: access and settings",
                        "/users?limit=50",
                        "/quotas?limit=50",
                        "/clients?limit=50",
                        "/clients/usage",
                        "/transactions",
                        "/cluster/configs?node=1"),
                page("admin API: metrics", "/nodes/1/metrics"),
                page(
                        "admin API: preview a lower default retention",
                        "/cluster/configs/preview?changes=log.retention.bytes%3D1000000"),
                new Case(
                        "admin API: list all topics, groups and subjects",
                        "topics",
                        CommandCases.SMALL,
                        CommandCases.USUAL,
                        ConsoleCases::listAll,
                        roundTrips(3)));
    }

    private static Case page(String name, String... paths) {
        return new Case(
                name,
                "topics",
                CommandCases.SMALL,
                CommandCases.USUAL,
                trial -> get(trial, List.of(paths)),
                roundTrips(paths.length));
    }

    private static void listAll(Trial trial) throws Exception {
        var paths = Stream.of("/topics", "/groups", "/schemas").map(path -> path + "?limit=100000");
        for (var body : get(trial, paths.toList())) {
            int items = ResultStore.JSON.readTree(body).required("items").size();
            Measurement.expect("listed items", trial.size(), Math.min(items, trial.size()));
        }
    }

    private static List<byte[]> get(Trial trial, List<String> paths) throws Exception {
        var cluster = clusterOf(trial);
        var http = Http.ofAdminEndpoint(cluster);
        var bodies = new ArrayList<byte[]>();
        if (paths.stream().anyMatch(REPORTED.asMatchPredicate())) {
            Thread.sleep(1000);
        }
        trial.time(
                cluster,
                () -> {
                    for (var path : paths) {
                        bodies.add(http.get(API + path));
                    }
                });
        return bodies;
    }

    private static Peer roundTrips(int count) {
        return Peer.floor(
                "empty requests",
                trial -> {
                    var http =
                            Http.ofAdminEndpoint(
                                    Population.of(trial, BrokerType.MOLDAU, List.of()).cluster());
                    http.probe(count);
                    trial.time(() -> http.probe(count));
                });
    }

    private static Cluster clusterOf(Trial trial) throws Exception {
        return Population.of(trial, BrokerType.MOLDAU, List.of(TOPICS, GROUPS, QUOTAS, SUBJECTS))
                .cluster();
    }
}
