package io.moldau.cli.link;

import static io.moldau.cli.link.LinkNode.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.moldau.proto.link.PairRole;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/// Takes one pair through its roles.
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class PairStatusTest {
    private static LinkNode first;
    private static LinkNode second;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        first = new LinkNode(directory.resolve("first"));
        second = new LinkNode(directory.resolve("second"));
        first.createTopic("orders", Map.of());
        first.produce("orders", "a");
        assertThat(second.run("link create dr --standby --from " + first.address()))
                .contains("now the standby of " + first.address());
        second.run("link status dr --wait");
    }

    @AfterAll
    static void stop() {
        second.close();
        first.close();
    }

    private static JsonNode pairOf(LinkNode node) throws Exception {
        return new ObjectMapper().readTree(node.run("link status dr --format json")).get("pair");
    }

    private static void awaitNext(LinkNode node, String verb, LinkNode target) {
        eventually()
                .untilAsserted(() ->
                        assertThat(pairOf(node).get("nextCommand").asText())
                                .isEqualTo("moldau link %s dr -b %s", verb, target.address()));
    }

    @Test
    @Order(1)
    void waitingOnThePrimaryEndsWhenTheStandbyHasANewTopic() throws Exception {
        first.createTopic("late", Map.of());
        first.produce("late", "a");

        first.run("link status dr --wait");

        assertThat(second.image().topic("late")).isNotNull();
        assertThat(second.read("late")).containsExactly("0=a");
    }

    @Test
    @Order(2)
    void bothClustersShowTheRolesTheAgeAndNoProblem() throws Exception {
        for (var node : new LinkNode[] {first, second}) {
            awaitNext(node, "switchover", second);
            assertThat(node.run("link status dr"))
                    .contains("primary", "standby", "at most", "schemas", "Not copied")
                    .doesNotContain("Problem", "promoted", "reverse", "delete");
            assertThat(node.run("link list")).contains("primary", "standby");
            assertThat(node.run("cluster health")).doesNotContain("Pair dr", "Link dr");
        }
    }

    @Test
    @Order(3)
    void afterAPromotionBothClustersAskForTheFailback() {
        second.run("link promote dr --force");
        first.awaitRole(PairRole.FENCED);

        for (var node : new LinkNode[] {first, second}) {
            awaitNext(node, "failback", first);
            assertThat(node.failure("link status dr --wait")).contains("no standby");
            assertThat(node.attempt("cluster health").text()).contains("moldau link failback dr");
        }
    }

    @Test
    @Order(4)
    void afterTheFailbackTheNextStepIsTheSwitchBack() {
        first.run("link failback dr");

        second.run("link status dr --wait");

        awaitNext(first, "switchover", first);
        awaitNext(second, "switchover", first);
    }
}
