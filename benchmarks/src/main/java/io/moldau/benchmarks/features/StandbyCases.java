package io.moldau.benchmarks.features;

import static io.moldau.benchmarks.features.FilledTopic.DISK;
import static io.moldau.benchmarks.features.FilledTopic.caseOf;

import io.moldau.benchmarks.compare.Cluster;
import io.moldau.benchmarks.compare.Measurement;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/// Changes the roles of a pair of single nodes.
@NullMarked
final class StandbyCases {
    private static final String LINK = "dr";

    private final Fixture fixture;
    private Cluster primary;
    private Cluster standby;

    private StandbyCases(Trial trial) throws Exception {
        fixture = trial.fixture();
        primary = LinkCases.emptyCluster(fixture);
        standby = LinkCases.emptyCluster(fixture);
        trial.run(link("create", "--standby", "--from", primary.bootstrapServers()));
    }

    static List<Case> cases() {
        return List.of(
                new Case(
                        "link switchover",
                        "partitions",
                        1,
                        30,
                        trial -> pair(trial).switchOver(trial),
                        Floors.emptyJvm()),
                caseOf("link failback", trial -> pair(trial).timeFailback(trial), DISK),
                caseOf("strays export", trial -> pair(trial).export(trial), DISK));
    }

    private static StandbyCases pair(Trial trial) throws Exception {
        return trial.fixture()
                .shared(StandbyCases.class, StandbyCases.class, () -> new StandbyCases(trial));
    }

    /// Returns a command for the cluster that is not the primary.
    private ProcessBuilder link(String verb, String... options) {
        var command = fixture.command(standby, "link", verb, LINK);
        command.command().addAll(List.of(options));
        return command;
    }

    private void exchangeRoles() {
        var former = primary;
        primary = standby;
        standby = former;
    }

    private void switchOver(Trial trial) throws Exception {
        var topic = fixture.clients(primary).createTopic(trial.size(), Map.of());
        trial.run(link("status", "--wait"));
        trial.time(link("switchover"));
        exchangeRoles();
        fixture.clients(primary).admin().deleteTopics(List.of(topic)).all().get();
    }

    private void timeFailback(Trial trial) throws Exception {
        failBack(trial, () -> trial.time(standby, () -> trial.run(link("failback"))));
    }

    /// Returns a topic whose records only the former primary had, which has saved them.
    private FilledTopic failBack(Trial trial, Trial.Operation failback) throws Exception {
        return fixture.shared(
                List.of(this, trial.size()),
                FilledTopic.class,
                () -> {
                    var name =
                            fixture.clients(primary).createTopic(FilledTopic.PARTITIONS, Map.of());
                    trial.run(link("status", "--wait"));
                    trial.run(link("pause"));
                    var topic = FilledTopic.fill(trial, primary, name);
                    trial.run(link("promote", "--force"));
                    exchangeRoles();
                    failback.run();
                    return topic;
                });
    }

    private void export(Trial trial) throws Exception {
        var topic = failBack(trial, () -> trial.run(link("failback")));
        var admin = standby.adminUri(1).toString();
        var output =
                trial.time(
                        fixture.command(
                                standby, "strays", "export", topic.name(), "--admin", admin));
        // A fetch that was waiting at the pause may have copied the first batches.
        long copied = fixture.clients(primary).recordCount(topic.partitions());
        try (var lines = Files.lines(output)) {
            Measurement.expect("exported records", topic.records() - copied, lines.count());
        }
    }
}
