package io.moldau.cli.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.proto.link.PairRole;
import io.moldau.testing.TestClients;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `ClientsFollowIT` has the other libraries.
class FollowingProducerTest {
    private LinkNode first;
    private LinkNode second;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        first = new LinkNode(directory.resolve("first"));
        second = new LinkNode(directory.resolve("second"));
        first.createTopic("orders", Map.of());
        second.standByFor(first);
    }

    @AfterEach
    void stop() {
        second.close();
        first.close();
    }

    @Test
    void runningProducerFollowsASwitchoverAndAForcedPromotion() throws Exception {
        try (var producer = TestClients.of(second.address() + "," + first.address()).producer()) {
            LinkNode.send(producer, "orders", "a");

            second.run("link switchover dr");
            LinkNode.send(producer, "orders", "b");
            first.run("link status dr --wait");
            first.run("link promote dr --force");
            second.awaitRole(PairRole.FENCED);
            LinkNode.send(producer, "orders", "c");
        }

        assertThat(first.read("orders")).containsExactly("0=a", "1=b", "2=c");
        assertThat(second.read("orders")).containsExactly("0=a", "1=b");
    }
}
