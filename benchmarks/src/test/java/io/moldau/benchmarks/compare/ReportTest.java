package io.moldau.benchmarks.compare;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ReportTest {
    private static Result produce(BrokerType system, double rate) {
        return Result.success(system, Workload.PRODUCE, Map.of("records_per_s", rate));
    }

    @Test
    void tableShowsMediansAndTheRatioOfThePairs() {
        var results =
                List.of(
                        produce(BrokerType.KAFKA, 9000),
                        produce(BrokerType.KAFKA, 1000),
                        produce(BrokerType.KAFKA, 2000),
                        produce(BrokerType.MOLDAU, 2000),
                        produce(BrokerType.MOLDAU, 4000));

        assertThat(Report.table(results))
                .isEqualToNormalizingWhitespace(
                        "WORKLOAD METRIC KAFKA MOLDAU MOLDAU/KAFKA produce records_per_s 2,000 (1,000 to 9,000) 3,000 (2,000 to 4,000) tie: 2.11 (0.20 to 4.40)");
    }

    @Test
    void tablesCompareWithABaseline() {
        var results = List.of(produce(BrokerType.BASELINE, 4000), produce(BrokerType.MOLDAU, 3000));

        assertThat(Report.table(results))
                .isEqualToNormalizingWhitespace(
                        "WORKLOAD METRIC BASELINE MOLDAU MOLDAU/BASELINE produce records_per_s 4,000 3,000 0.75 (one run)");
    }

    @Test
    void failedRunShowsItsErrorInsteadOfAValue() {
        var results =
                List.of(
                        produce(BrokerType.KAFKA, 0.5),
                        Result.failure(BrokerType.MOLDAU, Workload.PRODUCE, "disk full"));

        assertThat(Report.table(results).replaceAll(" +", " "))
                .endsWith("produce records_per_s 0.500 - -\nFAILED moldau produce: disk full\n");
    }

    @Test
    void jsonContainsTheParametersAndEveryRun() throws IOException {
        var results =
                List.of(
                        produce(BrokerType.KAFKA, 12.5),
                        Result.failure(BrokerType.MOLDAU, Workload.PRODUCE, "disk full"));

        var json =
                new ObjectMapper()
                        .readTree(Report.json(Map.of("nodes", 3), results, results.subList(0, 1)));

        assertThat(json.at("/parameters/nodes").asInt()).isEqualTo(3);
        assertThat(json.at("/results/0/metrics/records_per_s").asDouble()).isEqualTo(12.5);
        assertThat(json.at("/warmups/0/system").asText()).isEqualTo("kafka");
        assertThat(json.at("/results/1/error").asText()).isEqualTo("disk full");
    }
}
