package io.moldau.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.app.InProcessNodes;
import io.moldau.broker.app.TestNodes;
import io.moldau.cli.AgedRecords;
import io.moldau.env.Clock;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GroupHistoryCommandTest {
    private static final Pattern RESET_TARGET = Pattern.compile("history@\\S+Z");

    @TempDir Path directory;

    private final AtomicLong aheadMs = new AtomicLong();

    private InProcessNodes node() throws Exception {
        var clock =
                new Clock() {
                    @Override
                    public long wallMs() {
                        return Clock.system().wallMs() + aheadMs.get();
                    }

                    @Override
                    public long monotonicNanos() {
                        return Clock.system().monotonicNanos();
                    }
                };
        return TestNodes.monitored(directory, clock, Map.of());
    }

    @Test
    void resetsOffsetsToAHistoryEntry() throws Exception {
        try (var node = node()) {
            node.commands().output("topics", "create", "orders", "-p", "1");
            AgedRecords.produce(node, "orders", 0, false);
            // A new cluster keeps no history for a short time after it starts.
            await().untilAsserted(() -> node.commands().output("groups", "history", "billing"));
            node.clients().commit("billing", "orders", 4);
            aheadMs.addAndGet(TimeUnit.MINUTES.toMillis(2));
            node.clients().commit("billing", "orders", 9);

            var history = node.commands().output("groups", "history", "billing");
            var entry = RESET_TARGET.matcher(history);
            assertThat(entry.find()).as(history).isTrue();
            assertThat(history).containsPattern("orders +1 +5\\b");
            assertThat(node.commands().output("groups", "history", "billing", "--partitions"))
                    .containsPattern("orders +0 +4\\b");

            assertThat(node.commands().output("groups", "history", "billing", "--format", "json"))
                    .contains("\"resetTarget\":\"" + entry.group());
            assertThat(
                            node.commands()
                                    .output(
                                            "groups",
                                            "reset-offsets",
                                            "billing",
                                            "--to",
                                            entry.group()))
                    .containsPattern("orders +0 +9 +4\\b");

            node.commands()
                    .output(
                            "groups",
                            "reset-offsets",
                            "billing",
                            "--to",
                            entry.group(),
                            "--execute");

            assertThat(node.commands().output("groups", "describe", "billing"))
                    .containsPattern("orders +0 +4\\b");
        }
    }
}
