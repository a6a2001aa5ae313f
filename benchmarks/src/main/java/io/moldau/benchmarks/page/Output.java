package io.moldau.benchmarks.page;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.moldau.benchmarks.compare.BrokerType;
import io.moldau.benchmarks.compare.Result;
import io.moldau.benchmarks.compare.Spread;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.DoubleStream;
import org.jspecify.annotations.NullMarked;

/// What one benchmark has measured.
///
/// @param s3Server the name of the S3 server; empty if none was used
@NullMarked
record Output(String command, String s3Server, List<Result> results) {
    /// Parses a benchmark's JSON. A result that names only a number of nodes is one of Moldau.
    static Output parse(String command, String json) throws JsonProcessingException {
        var mapper = new ObjectMapper();
        var document = mapper.readTree(json);
        var results = new ArrayList<Result>();
        for (var result : document.required("results")) {
            results.add(
                    new Result(
                            result.path("system").asText(BrokerType.MOLDAU.toString()),
                            result.path("workload").asText("nodes-" + result.path("nodes").asInt()),
                            mapper.treeToValue(
                                    result.required("metrics"),
                                    new TypeReference<Map<String, Double>>() {}),
                            result.path("error").asText("")));
        }
        return new Output(command, document.at("/parameters/s3Server").asText(""), results);
    }

    /// Returns the workloads in the order in which they ran.
    List<String> workloads() {
        return results.stream().map(Result::workload).distinct().toList();
    }

    List<Result> rounds(String workload) {
        return results.stream().filter(result -> result.workload().equals(workload)).toList();
    }

    /// Returns the values of a metric in the order of the rounds.
    double[] values(String workload, BrokerType system, String metric) {
        return Result.values(results, system.toString(), workload, metric);
    }

    /// @throws IllegalStateException if no round has the metric
    Spread spread(String workload, BrokerType system, String metric) {
        var spread = Spread.of(DoubleStream.of(values(workload, system, metric)));
        if (Double.isNaN(spread.median())) {
            throw new IllegalStateException(
                    "'%s' has reported no %s for %s in %s"
                            .formatted(command, metric, system, workload));
        }
        return spread;
    }

    /// Returns the median of Moldau's rounds.
    double moldau(String workload, String metric) {
        return spread(workload, BrokerType.MOLDAU, metric).median();
    }
}
