package io.moldau.broker.audit;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.moldau.broker.api.Actor;
import io.moldau.env.Clock;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.jupiter.api.Test;

class AuditFormatTest {
    /// Each character takes six bytes in JSON.
    private static final String LONG = "\1".repeat(30_000);

    private static List<JsonNode> format(String name, AuditEvent event) throws IOException {
        var actor =
                new Actor(
                        new KafkaPrincipal("User", name),
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 1),
                        name,
                        Actor.Channel.KAFKA,
                        name);
        var lines = new ArrayList<byte[]>();
        new AuditFormat("cluster", 1, Clock.system()).format(actor, "Request", event, lines::add);
        var parsed = new ArrayList<JsonNode>();
        for (var line : lines) {
            assertThat(line.length).isLessThanOrEqualTo(AuditFormat.LINE_BYTES_MAX);
            parsed.add(new ObjectMapper().readTree(line));
        }
        return parsed;
    }

    @Test
    void oversizedEventIsTruncatedAndMarked() throws IOException {
        var event =
                AuditEvent.of("GROUP", LONG, Errors.NONE)
                        .withClaimedUser(LONG)
                        .with("list", Collections.nCopies(1_000, LONG));

        assertThat(format(LONG, event))
                .singleElement()
                .matches(line -> line.path("truncated").asBoolean());
    }

    @Test
    void largeEntriesCannotDisplaceOthers() throws IOException {
        var entries =
                IntStream.range(0, 250)
                        .boxed()
                        .collect(Collectors.toMap(i -> i, i -> i < 20 ? LONG : "x"));

        var lines =
                format(
                        "edu",
                        AuditEvent.of("BROKER", 1, Errors.NONE).withEntries("configs", entries));

        assertThat(lines.stream().mapToInt(line -> line.at("/details/configs").size()).sum())
                .isEqualTo(250);
    }

    @Test
    void stringsHaveNoUnpairedSurrogate() throws IOException {
        var pair = Character.toString(0x1f600);
        var event = AuditEvent.of("GROUP", pair + pair.charAt(0), Errors.NONE);

        var line = format("x".repeat(511) + pair, event).getFirst();

        assertThat(line.path("claimedClientId").asText()).isEqualTo("x".repeat(511) + "?");
        assertThat(line.path("name").asText()).isEqualTo(pair + "?");
    }

    @Test
    void infiniteQuotaIsNotShownAsARemoval() throws IOException {
        var event =
                AuditEvent.of("QUOTA", null, Errors.NONE)
                        .withEntries("quotas", Map.of("rate", Double.POSITIVE_INFINITY));

        assertThat(format("edu", event).getFirst().at("/details/quotas/rate").asText())
                .isEqualTo("Infinity");
    }
}
