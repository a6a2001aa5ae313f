package io.moldau.benchmarks.features;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/// The commands that administer a cluster.
@NullMarked
final class CommandCases {
    private CommandCases() {}

    static Suite suite() {
        return new Suite(
                "commands",
                List.of(
                        new Case(
                                "cluster health",
                                "runs",
                                1,
                                1,
                                trial -> {
                                    var fixture = trial.fixture();
                                    trial.time(
                                            fixture.command(fixture.moldau(), "cluster", "health"));
                                },
                                Floors.emptyJvm())));
    }
}
