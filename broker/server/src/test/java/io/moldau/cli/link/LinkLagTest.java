package io.moldau.cli.link;

import static io.moldau.cli.link.LinkNode.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.moldau.broker.link.report.LinkProgress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/// What a new cluster shows of a link. The last test stops the source.
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class LinkLagTest {
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    private static LinkNode source;
    private static LinkNode target;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        source = new LinkNode(directory.resolve("source"));
        target = new LinkNode(directory.resolve("target"));
        source.createTopic("orders", Map.of());
        source.produce("orders", "a");
        source.commit("billing", "orders", new OffsetAndMetadata(1));
        target.linkFrom(source);
    }

    @AfterAll
    static void stop() {
        target.close();
        source.close();
    }

    private static JsonNode status() throws Exception {
        return new ObjectMapper().readTree(target.run("link status old --format json"));
    }

    @Test
    @Order(1)
    void copiedGroupsHaveACoordinatorBeforeAnyClientLooksForOne() {
        eventually()
                .atMost(PATIENCE)
                .untilAsserted(() ->
                        assertThat(target.admin().listGroups().all().get())
                                .map(GroupListing::groupId)
                                .containsExactly("billing"));
    }

    @Test
    @Order(2)
    void throttledLinkKnowsTheRecordsThatItMayNotFetchYet() throws Exception {
        target.run("link resume old --throttle 1000");
        source.produce("orders", "x".repeat(500_000));
        eventually().until(() -> target.read("orders").size() == 2);

        source.produce("orders", "b", "c", "d");

        eventually()
                .atMost(PATIENCE)
                .untilAsserted(() -> assertThat(status().get("lagRecords").asInt()).isEqualTo(3));
        assertThat(status().get("state").asText()).isEqualTo("copying");
    }

    @Test
    @Order(3)
    void reportsOfANodeThatNoLongerRenewsThemExpire() {
        var image = target.image();
        var link = image.links().link("old");
        long untilMs = Collections.max(link.getReportsValidUntilMsMap().values());

        assertThat(LinkProgress.of(link, image, untilMs - 1).lagRecords()).isEqualTo(3);
        assertThat(LinkProgress.of(link, image, untilMs).lagRecords()).isNull();
        assertThat(LinkProgress.of(link, image, untilMs).lastLagRecords()).isEqualTo(3);
    }

    @Test
    @Order(4)
    void lagIsUnknownWhileTheSourceIsUnreachable() throws Exception {
        target.run("link resume old --throttle 0");
        target.run("link status old --wait");

        source.close();

        target.awaitStatus("stalled");
        var status = status();
        assertThat(status.get("lagRecords").isNull()).as("%s", status).isTrue();
        assertThat(status.get("lastLagRecords").asText()).isEqualTo("0");
        assertThat(status.get("lagAgeSeconds").asInt(-1)).isBetween(0, 60);
        assertThat(target.run("link status old")).contains("lag is unknown").doesNotContain("100");
    }
}
