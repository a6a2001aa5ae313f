package io.moldau.cli.link;

import static io.moldau.cli.link.LinkNode.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.env.FreePorts;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag(Tier.FULL)
@Timeout(180)
class PairMetadataLossTest {
    private final String listener = "listeners=PLAINTEXT://127.0.0.1:" + FreePorts.next();

    @TempDir Path directory;
    @AutoClose private LinkNode primary;
    @AutoClose private LinkNode standby;

    @Test
    void primaryThatStartsFromAnOldDiskImageChangesNothingInTheStandby() throws Exception {
        // given
        primary = new LinkNode(directory.resolve("primary"), listener);
        standby = new LinkNode(directory.resolve("standby"));
        primary.createTopic("early", Map.of());
        standby.standByFor(primary);
        primary.close();
        copy(directory.resolve("primary"), directory.resolve("image"));
        primary = new LinkNode(directory.resolve("primary"), listener);
        SecuredPair.setPassword(primary, "ann", "secret");
        primary.createTopic("orders", Map.of());
        primary.produce("orders", "a");
        primary.commit("billing", "early", new OffsetAndMetadata(0));
        standby.run("link status dr --wait");

        // when
        primary.close();
        Files.move(directory.resolve("primary"), directory.resolve("lost"));
        Files.move(directory.resolve("image"), directory.resolve("primary"));
        primary = new LinkNode(directory.resolve("primary"), listener);

        // then
        eventually()
                .untilAsserted(() ->
                        assertThat(standby.attempt("link status dr").text())
                                .contains("the primary has lost metadata"));
        eventually()
                .until(() ->
                        standby.image()
                                .links()
                                .pairLink()
                                .getCutProblem()
                                .contains("lost metadata"));
        assertThat(standby.committed("billing", "early")).isNotNull();
        assertThat(standby.failure("link create dr --standby --from " + primary.address()))
                .contains("would lose: topic orders, user ann");
        assertThat(standby.image().user("ann")).isNotNull();
        assertThat(standby.read("orders")).containsExactly("0=a");
    }

    private static void copy(Path from, Path to) throws IOException {
        try (var files = Files.walk(from)) {
            for (var file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }
}
