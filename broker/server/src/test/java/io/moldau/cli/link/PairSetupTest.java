package io.moldau.cli.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.proto.link.PairRole;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PairSetupTest {
    private LinkNode primary;
    private LinkNode standby;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        primary = new LinkNode(directory.resolve("primary"));
        standby = new LinkNode(directory.resolve("standby"));
        primary.createTopic("orders", Map.of());
        primary.produce("orders", "a");
    }

    @AfterEach
    void stop() {
        standby.close();
        primary.close();
    }

    @Test
    void existingLinkBecomesAPairWithoutCopyingAgain() {
        assertThat(primary.failure("link create dr --standby --from " + primary.address()))
                .contains("both name the cluster");
        standby.run("link create dr --from " + primary.address());
        standby.awaitRecords("orders", "0=a");
        assertThat(Thread.getAllStackTraces().keySet())
                .extracting(Thread::getName)
                .contains("link-dr")
                .doesNotContain("link-dr-peer", "link-dr-gate");
        var topicId = standby.image().topic("orders").id();

        standby.standByFor(primary);
        standby.standByFor(primary);

        primary.awaitRole(PairRole.PRIMARY);
        standby.awaitRole(PairRole.STANDBY);
        assertThat(standby.image().topic("orders").id()).isEqualTo(topicId);
        standby.run("link promote dr --force");
        standby.awaitRole(PairRole.PRIMARY);
        primary.awaitRole(PairRole.FENCED);
        assertThat(primary.failure("link delete dr --delete-topics")).contains("not the primary");
        assertThat(primary.read("orders")).containsExactly("0=a");
    }

    @Test
    void promotionAfterThePrimaryHasLeftSaysThatTheClustersAreSeparate() {
        standby.standByFor(primary);
        primary.run("link delete dr");
        LinkNode.eventually()
                .until(() ->
                        standby.image().links().pairLink().getPair().getContact().getPeerHasLeft());

        assertThat(standby.run("link promote dr --force"))
                .contains("separate clusters", "moldau link delete dr")
                .doesNotContain("link failback");
        assertThat(standby.run("link delete dr")).contains("had already left");
    }

    @Test
    void newStandbyReplacesOnlyOneThatHasLeft(@TempDir Path directory) throws Exception {
        standby.standByFor(primary);
        try (var other = new LinkNode(directory)) {
            var create = "link create dr --standby --from " + primary.address();
            assertThat(other.failure(create)).contains("already has a standby");
            assertThat(standby.failure("link delete dr")).contains("--delete-topics");

            standby.run("link delete dr --delete-topics");
            other.standByFor(primary);

            assertThat(other.read("orders")).containsExactly("0=a");
            standby.createTopic("orders", Map.of());
            assertThat(standby.failure(create)).contains("orders");
        }
    }
}
