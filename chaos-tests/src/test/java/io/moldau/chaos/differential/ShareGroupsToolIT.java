package io.moldau.chaos.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.tools.KafkaTools;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs `kafka-console-share-consumer` and `kafka-share-groups` against Apache Kafka and Moldau,
/// and compares the output. The system property `moldau.tools.release` (4.3.1) selects the tools.
@Tag(Tier.FULL)
class ShareGroupsToolIT {

    private static final String GROUPS = "kafka-share-groups ";
    private static final List<String> COMMANDS =
            List.of(
                    "kafka-configs --alter --entity-type groups --entity-name workers --add-config share.auto.offset.reset=earliest",
                    "kafka-console-producer --topic jobs",
                    "kafka-console-share-consumer --topic jobs --group workers --max-messages 3 --formatter-property print.offset=true --formatter-property print.delivery=true",
                    GROUPS + "--list --state",
                    GROUPS + "--describe --group workers --state",
                    GROUPS + "--describe --group workers --members",
                    GROUPS + "--reset-offsets --group workers --topic jobs --to-earliest --execute",
                    GROUPS + "--describe --group workers --offsets",
                    GROUPS + "--delete-offsets --group workers --topic jobs",
                    GROUPS + "--delete --group workers",
                    GROUPS + "--describe --group workers");

    private final KafkaTools tools =
            new KafkaTools(System.getProperty("moldau.tools.release", "4.3.1"));

    @Test
    void printWhatTheyPrintAgainstKafka() {
        try (var kafka = SharedKafka.acquire();
                var moldau =
                        AcceptanceSupport.startBroker(
                                "share-tool", SharedKafka.SETTINGS.toArray(String[]::new))) {
            var expected = transcript(kafka.awaitServing());
            var actual = transcript(moldau.port());

            System.out.println(actual);
            assertThat(actual).contains("third", "Empty").isEqualTo(expected);
        }
    }

    private String transcript(int port) {
        TestClients.of("127.0.0.1:" + port).createTopic("jobs", 1);
        return COMMANDS.stream().map(command -> run(command, port)).collect(Collectors.joining());
    }

    private String run(String command, int port) {
        var words =
                List.of(
                        "%s --bootstrap-server 127.0.0.1:%s"
                                .formatted(command, port)
                                .split(" ", -1));
        var result =
                tools.run(
                        words.getFirst(), words.subList(1, words.size()), "first\nsecond\nthird\n");
        return "$ %s%n%s(status %s)%n"
                .formatted(
                        command,
                        result.output()
                                .replace(Integer.toString(port), "PORT")
                                .replaceAll(" +", " "),
                        result.exitStatus());
    }
}
