package io.moldau.chaos.tools;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.tools.GoldenFiles.StepOutput;
import io.moldau.testing.Tier;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs every tutorial command with the tools of three Kafka releases and compares the output with
/// that of the same tools against Kafka 4.3.1. The releases run in parallel, each with its own
/// broker, because tool startup dominates the run time.
@Execution(ExecutionMode.CONCURRENT)
@Tag(Tier.FULL)
class KafkaToolsIT {
    private static final String SCRIPT = "/tools/tutorials.script";

    @ParameterizedTest
    @ValueSource(strings = {"4.3.1", "3.9.1", "2.8.2"})
    void outputMatchesKafka(String release) {
        var launch =
                AcceptanceSupport.launch("tools-" + release)
                        .withOverrides(
                                "group.initial.rebalance.delay.ms=0",
                                "offsets.topic.replication.factor=1");
        List<StepOutput> outputs;
        try (var runner = new ToolScriptRunner(new KafkaTools(release), launch)) {
            outputs = runner.execute(ToolScript.load(SCRIPT));
        }
        GoldenFiles.assertMatches("kafka-" + release, "tools-" + release, outputs);
    }
}
