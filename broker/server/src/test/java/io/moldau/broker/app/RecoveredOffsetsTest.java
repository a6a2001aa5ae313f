package io.moldau.broker.app;

import static io.moldau.broker.app.DataFixture.admin;
import static io.moldau.broker.app.DataFixture.createTopic;
import static io.moldau.broker.app.DataFixture.produce;
import static io.moldau.broker.app.DataFixture.start;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.cli.Main;
import io.moldau.cli.TestCommands;
import io.moldau.cli.common.CliSession;
import io.moldau.cli.common.ExitStatus;
import io.moldau.testing.Tier;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag(Tier.FULL)
class RecoveredOffsetsTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    @TempDir Path data;

    private String recover() {
        var output = new ByteArrayOutputStream();
        var out = TestCommands.printingTo(output);
        var session = new CliSession(InputStream.nullInputStream(), out, out, false);
        assertThat(Main.run(session, new String[] {"recover", "--data", data.toString(), "--yes"}))
                .isEqualTo(ExitStatus.OK);
        out.flush();
        return output.toString(StandardCharsets.UTF_8);
    }

    @Test
    void groupsContinueAtTheEndOfAPartitionThatHasLostRecords() throws Exception {
        // given
        try (var node = start(data);
                var admin = admin(node)) {
            createTopic(node, new NewTopic("orders", 1, (short) 1));
            produce(node, "orders", 0, "first");
            produce(node, "orders", 0, "second");
            admin.alterConsumerGroupOffsets(
                            "ahead", Map.of(ORDERS, new OffsetAndMetadata(7, "note")))
                    .all()
                    .get();
            admin.alterConsumerGroupOffsets("behind", Map.of(ORDERS, new OffsetAndMetadata(1)))
                    .all()
                    .get();
            admin.alterShareGroupOffsets("workers", Map.of(ORDERS, 9L)).all().get();
        }

        // when
        var report = recover();

        // then
        try (var node = start(data);
                var admin = admin(node)) {
            assertThat(
                            admin.listConsumerGroupOffsets("ahead")
                                    .partitionsToOffsetAndMetadata()
                                    .get())
                    .containsEntry(ORDERS, new OffsetAndMetadata(2, "note"));
            assertThat(
                            admin.listConsumerGroupOffsets("behind")
                                    .partitionsToOffsetAndMetadata()
                                    .get())
                    .containsEntry(ORDERS, new OffsetAndMetadata(1));
            var shared =
                    admin.listShareGroupOffsets(Map.of("workers", new ListShareGroupOffsetsSpec()))
                            .all()
                            .get();
            assertThat(shared.get("workers").get(ORDERS).startOffset()).isEqualTo(2);
        }
        assertThat(report)
                .containsPattern("ahead +orders +0 +7 +2")
                .containsPattern("workers +orders +0 +9 +2")
                .doesNotContain("behind");
    }
}
