package io.moldau.chaos.tools;

import static org.awaitility.Awaitility.await;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.ClusterProcess;
import io.moldau.chaos.tools.GoldenFiles.StepOutput;
import io.moldau.chaos.tools.ToolScript.Directive;
import io.moldau.chaos.tools.ToolScript.Heading;
import io.moldau.chaos.tools.ToolScript.Run;
import io.moldau.chaos.tools.ToolScript.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartitionInfo;

/// Runs a tool script against a cluster whose nodes the script kills and starts.
///
/// Directives:
///
/// - `% kill ID` and `% start ID` kill and start a node.
/// - `% whole TOPIC` waits until all replicas are in the ISR.
/// - `% without TOPIC ID` waits until the node is in no ISR.
/// - `% leaderless TOPIC` waits until no partition has a leader.
final class ClusterScriptRunner implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final KafkaTools tools;
    private final ClusterProcess cluster;

    /// @param cluster a cluster that has not been started; it is closed with this runner
    ClusterScriptRunner(KafkaTools tools, ClusterProcess cluster) {
        this.tools = tools;
        this.cluster = cluster;
    }

    /// Starts the cluster and waits until all nodes are registered.
    void start() {
        cluster.start();
        try (var admin = AcceptanceSupport.clients(cluster).admin()) {
            await("all nodes")
                    .atMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() ->
                            admin.describeCluster().nodes().get().size() == cluster.nodes().size());
        }
    }

    List<StepOutput> execute(List<Step> script) {
        var outputs = new ArrayList<StepOutput>();
        for (var step : script) {
            outputs.add(new StepOutput(step, execute(step)));
        }
        return outputs;
    }

    private String execute(Step step) {
        return switch (step) {
            case Heading _ -> "";
            case Run run -> run(run);
            case Directive(var _, var words) -> {
                applyDirective(words);
                yield "";
            }
        };
    }

    private String run(Run run) {
        var arguments =
                run.arguments().stream()
                        .map(argument -> argument.replace("BROKER", cluster.bootstrap()))
                        .toList();
        var placeholders = new LinkedHashMap<String, String>();
        placeholders.put(cluster.bootstrap(), "BROKER");
        for (int id = 1; id <= cluster.nodes().size(); id++) {
            placeholders.put(cluster.node(id).bootstrap(), "NODE-" + id);
            placeholders.put(Integer.toString(cluster.node(id).port()), "PORT-" + id);
        }
        return new OutputNormalizer(placeholders)
                .normalize(tools.run(run.tool(), arguments, run.input()), run.output());
    }

    private void applyDirective(List<String> words) {
        switch (words.getFirst()) {
            case "kill" -> cluster.node(Integer.parseInt(words.get(1))).kill();
            case "start" -> cluster.node(Integer.parseInt(words.get(1))).start();
            case "whole" ->
                    awaitAll(
                            words.get(1),
                            partition -> partition.isr().size() == partition.replicas().size());
            case "without" -> {
                int id = Integer.parseInt(words.get(2));
                awaitAll(
                        words.get(1),
                        partition -> partition.isr().stream().noneMatch(node -> node.id() == id));
            }
            case "leaderless" ->
                    awaitAll(
                            words.get(1),
                            partition ->
                                    partition.leader() == null || partition.leader().isEmpty());
            default -> throw new IllegalArgumentException(words.toString());
        }
    }

    private void awaitAll(String topic, Predicate<TopicPartitionInfo> condition) {
        try (var admin = AcceptanceSupport.clients(cluster).admin()) {
            await(topic)
                    .atMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() ->
                            admin
                                    .describeTopics(List.of(topic))
                                    .allTopicNames()
                                    .get()
                                    .get(topic)
                                    .partitions()
                                    .stream()
                                    .allMatch(condition));
        }
    }

    @Override
    public void close() {
        cluster.close();
    }
}
