package io.moldau.cli.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.proto.link.PairRole;
import io.moldau.testing.Tier;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag(Tier.FULL)
class PairHttpProduceTest {
    private static final String PORT = "http.produce.listen=127.0.0.1:0";

    @Test
    void onlyThePrimaryAcceptsRecordsBeforeAndAfterASwitchover(@TempDir Path directory)
            throws Exception {
        try (var first = new LinkNode(directory.resolve("first"), PORT);
                var second = new LinkNode(directory.resolve("second"), PORT)) {
            first.createTopic("orders", Map.of());
            assertThat(produce(first, "orders", 1)).startsWith("200 ");
            second.standByFor(first);
            second.awaitRecords("orders", "0=1");

            assertThat(produce(second, "orders", 2)).startsWith("400 ").contains("standby");
            assertThat(produce(second, "missing", 2)).startsWith("4");
            assertThat(produce(first, "orders", 3)).startsWith("200 ");

            second.run("link switchover dr");
            second.awaitRole(PairRole.PRIMARY);
            first.awaitRole(PairRole.STANDBY);

            assertThat(produce(first, "orders", 4)).startsWith("400 ").contains("standby");
            assertThat(produce(second, "orders", 5)).startsWith("200 ");
            first.awaitRecords("orders", "0=1", "1=3", "2=5");
        }
    }

    private static String produce(LinkNode node, String topic, int value) {
        return node.rest().v2("json", topic, "{'records':[{'value':" + value + "}]}");
    }
}
