package io.moldau.chaos.tools;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.run.BrokerProcess;
import io.moldau.chaos.run.BrokerProcess.Launch;
import io.moldau.chaos.tools.GoldenFiles.StepOutput;
import io.moldau.chaos.tools.KafkaTools.Result;
import io.moldau.chaos.tools.ToolScript.Directive;
import io.moldau.chaos.tools.ToolScript.Heading;
import io.moldau.chaos.tools.ToolScript.OutputFilter;
import io.moldau.chaos.tools.ToolScript.Run;
import io.moldau.chaos.tools.ToolScript.Step;
import io.moldau.testing.TestClients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.OffsetSpec;

/// Runs a tool script against a single broker and collects the normalized output of each step.
final class ToolScriptRunner implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private final KafkaTools tools;
    private final Launch launch;
    private final Map<String, KafkaTools.RunningTool> running = new LinkedHashMap<>();
    private BrokerProcess broker;

    ToolScriptRunner(KafkaTools tools, Launch launch) {
        this.tools = tools;
        this.launch = launch;
        broker = BrokerProcess.start(launch);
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
            case Run run when run.name().isEmpty() ->
                    normalize(
                            tools.run(run.tool(), withBrokerAddress(run.arguments()), run.input()),
                            run.output());
            case Run run -> {
                running.put(
                        run.name(),
                        tools.start(run.tool(), withBrokerAddress(run.arguments()), run.input()));
                yield "";
            }
            case Directive directive -> applyDirective(directive.words());
        };
    }

    private String applyDirective(List<String> words) {
        return switch (words.getFirst()) {
            case "stop" -> {
                var outputs =
                        words.stream()
                                .skip(1)
                                .map(name -> running.remove("[" + name + "]").stop().output());
                yield normalize(
                        new Result(0, outputs.collect(Collectors.joining()), ""),
                        new OutputFilter(false, true, 1_000));
            }
            case "members" -> {
                awaitMembers(words.get(1), Integer.parseInt(words.get(2)));
                yield "";
            }
            case "read" -> {
                awaitZeroLag(words.get(1));
                yield "";
            }
            case "restart" -> {
                broker.stop();
                broker = BrokerProcess.start(launch.withOverrides(words.get(1)));
                yield "";
            }
            default -> throw new IllegalArgumentException(words.toString());
        };
    }

    private List<String> withBrokerAddress(List<String> arguments) {
        return arguments.stream()
                .map(argument -> argument.replace("BROKER", broker.bootstrap()))
                .toList();
    }

    private String normalize(Result result, OutputFilter output) {
        var placeholders = new LinkedHashMap<String, String>();
        placeholders.put(broker.bootstrap(), "BROKER");
        placeholders.put(Integer.toString(broker.port()), "PORT");
        return new OutputNormalizer(placeholders).normalize(result, output);
    }

    private void awaitMembers(String group, int count) {
        try (var admin = TestClients.of(broker.bootstrap()).admin()) {
            await(count + " members of " + group)
                    .atMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> {
                        ConsumerGroupDescription description =
                                admin.describeConsumerGroups(List.of(group)).all().get().get(group);
                        return description.members().stream()
                                        .filter(member ->
                                                !member.assignment().topicPartitions().isEmpty())
                                        .count()
                                == count;
                    });
        }
    }

    private void awaitZeroLag(String group) {
        try (var admin = TestClients.of(broker.bootstrap()).admin()) {
            await(group + " has no lag")
                    .atMost(TIMEOUT)
                    .untilAsserted(() -> {
                        var positions =
                                admin.listConsumerGroupOffsets(group)
                                        .partitionsToOffsetAndMetadata()
                                        .get();
                        var queries =
                                positions.keySet().stream()
                                        .collect(
                                                Collectors.toMap(
                                                        tp -> tp, _ -> OffsetSpec.latest()));
                        var endOffsets = admin.listOffsets(queries).all().get();
                        assertThat(positions).isNotEmpty();
                        assertThat(positions)
                                .allSatisfy((tp, position) ->
                                        assertThat(position.offset())
                                                .isEqualTo(endOffsets.get(tp).offset()));
                    });
        }
    }

    @Override
    public void close() {
        running.values().forEach(KafkaTools.RunningTool::stop);
        broker.close();
    }
}
