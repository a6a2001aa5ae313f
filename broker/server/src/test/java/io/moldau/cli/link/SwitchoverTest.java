package io.moldau.cli.link;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SwitchoverTest {
    private LinkNode first;
    private LinkNode second;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        first = new LinkNode(directory.resolve("first"));
        second = new LinkNode(directory.resolve("second"));
        first.createTopic("orders", Map.of());
        first.produce("orders", "a");
        second.standByFor(first);
    }

    @AfterEach
    void stop() {
        second.close();
        first.close();
    }

    @Test
    void clustersExchangeTheirRolesAndBack() throws Exception {
        first.transact("orders", true, "b");
        first.commit("billing", "orders", new OffsetAndMetadata(1));

        second.run("link switchover dr");
        assertThat(second.committed("billing", "orders").offset()).isEqualTo(1);
        second.transact("orders", true, "c");
        first.awaitRecords("orders", "0=a", "1=b", "3=c");
        first.run("link switchover dr");
        first.produce("orders", "d");

        second.awaitRecords("orders", "0=a", "1=b", "3=c", "5=d");
    }
}
