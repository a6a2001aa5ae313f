package io.moldau.cli.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.admin.model.ApiError;
import io.moldau.broker.admin.model.BrokerConfigModel.AlterBrokerSettingsRequest;
import io.moldau.broker.admin.model.SettingsModel.BrokerSettingsPreviewRequest;
import io.moldau.broker.admin.model.SettingsModel.SettingsPreview;
import io.moldau.broker.admin.model.SettingsModel.TopicSettingsPreviewRequest;
import io.moldau.broker.admin.model.TopicModel.AlterTopicConfigsRequest;
import io.moldau.broker.admin.model.TopicModel.TopicListRequest;
import io.moldau.broker.admin.resource.ApiTestClient;
import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.broker.app.InProcessNodes;
import io.moldau.broker.app.TestNodes;
import io.moldau.cli.CommandResult;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A change of settings that deletes stored records needs a confirmation, in the commands and in
/// the admin API.
class SettingsLossTest {
    private static final long DAY_MS = Duration.ofDays(1).toMillis();

    @TempDir static Path directory;
    private static InProcessNodes nodes;
    private static ApiTestClient api;

    @BeforeAll
    static void start() throws IOException {
        nodes =
                TestNodes.withApi(
                        directory,
                        1,
                        Map.of(
                                "remote.storage.url",
                                Files.createDirectory(directory.resolve("store"))
                                        .toUri()
                                        .toString(),
                                "remote.log.manager.task.interval.ms",
                                "50"));
        api = nodes.api(1).withToken();
        create("orders", 2, Map.of());
        create("archive", 30, Map.of("retention.ms", "-1"));
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    private static void create(String topic, int ageDays, Map<String, String> settings) {
        api.createTopic(topic, 1, 1, settings);
        produce(topic, System.currentTimeMillis() - ageDays * DAY_MS);
    }

    private static void produce(String topic, long timestampMs) {
        try (var producer = nodes.clients().producer()) {
            var _ = producer.send(new ProducerRecord<>(topic, 0, timestampMs, "key", "value"));
        }
    }

    private static CommandResult run(String line, InputStream in) {
        return CommandResult.of(line + " -b " + nodes.bootstrap(), in);
    }

    private static CommandResult run(String line) {
        return run(line, InputStream.nullInputStream());
    }

    private static Object settingsOf(String topic) {
        return api.call(
                ApiRoutes.TOPIC_CONFIGS, new TopicListRequest(topic, ApiTestClient.FIRST_PAGE));
    }

    private static SettingsPreview preview(String topic, String changes) {
        return api.call(
                ApiRoutes.PREVIEW_TOPIC_CONFIGS,
                new TopicSettingsPreviewRequest(topic, null, changes));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    configs set topic orders retention.ms=7              | older than 7 ms in orders: up to
                    topics alter orders -p 2 -c retention.ms=7           | older than 7 ms in orders
                    configs set topic orders retention.bytes=10          | beyond 10 B per partition in orders
                    configs set topic orders cleanup.policy=compact      | all but the last record of each key in orders
                    configs delete topic archive retention.ms            | older than 7 d in archive
                    topics alter archive --delete-config retention.ms    | older than 7 d in archive
                    configs set brokers log.retention.ms=7               | older than 7 ms in
                    configs set broker 1 log.retention.bytes=10          | beyond 10 B per partition in archive
                    """)
    void aCommandSaysWhatItWouldDeleteAndChangesNothing(String line, String loss) {
        var before =
                List.of(
                        settingsOf("orders"),
                        settingsOf("archive"),
                        nodes.commands().run("topics list"));

        var result = run(line);

        assertThat(result.status()).isEqualTo(1);
        assertThat(result.text()).contains(loss, "nothing was changed", "--yes");
        assertThat(
                        List.of(
                                settingsOf("orders"),
                                settingsOf("archive"),
                                nodes.commands().run("topics list")))
                .isEqualTo(before);
    }

    @Test
    void aChangeThatAffectsNoStoredRecordIsOnlyExplained() {
        create("young", 0, Map.of());

        assertThat(run("configs set topic young retention.ms=1d").assertSuccess())
                .contains("deletes records older than 24 h", "No stored record");
        assertThat(run("configs set topic young retention.ms=30d").assertSuccess())
                .doesNotContain("deletes");
        assertThat(run("topics create brief -c retention.ms=7").assertSuccess())
                .contains("older than 7 ms", "retention.ms=7d");
    }

    @Test
    void aConfirmedChangeIsMade() {
        create("confirmed", 2, Map.of());

        run(
                        "configs set topic confirmed retention.ms=1d",
                        new ByteArrayInputStream("delete\n".getBytes(UTF_8)))
                .assertSuccess();
        assertThat(run("topics alter confirmed -c retention.bytes=1 --yes").assertSuccess())
                .contains("Changed");

        assertThat(settingsOf("confirmed").toString())
                .contains("name=retention.ms, value=86400000,", "name=retention.bytes, value=1,");
    }

    @Test
    void aConfirmationDoesNotApplyToATopicThatWasReplacedDuringThePrompt() {
        create("replaced", 2, Map.of());
        var answer =
                new ByteArrayInputStream("delete\n".getBytes(UTF_8)) {
                    @Override
                    public synchronized int read(byte[] bytes, int offset, int length) {
                        nodes.commands().run("topics delete replaced");
                        create("replaced", 2, Map.of());
                        return super.read(bytes, offset, length);
                    }
                };

        var result = run("configs set topic replaced retention.ms=7", answer);

        assertThat(result.text()).contains("now belongs to another topic");
        assertThat(settingsOf("replaced").toString())
                .contains("name=retention.ms, value=604800000,");
    }

    @Test
    void theAdminApiRejectsSuchAChangeUnlessItIsConfirmed() {
        create("api", 2, Map.of());
        var change = Map.of("retention.ms", "7");

        assertThat(
                        api.send(
                                        ApiRoutes.ALTER_TOPIC_CONFIGS,
                                        new AlterTopicConfigsRequest("api", change, List.of()))
                                .code())
                .isEqualTo(ApiError.DELETES_RECORDS);
        assertThat(
                        api.send(
                                        ApiRoutes.ALTER_BROKER_CONFIGS,
                                        new AlterBrokerSettingsRequest(
                                                null, Map.of("log.retention.ms", "1d"), List.of()))
                                .code())
                .isEqualTo(ApiError.DELETES_RECORDS);
        api.call(
                ApiRoutes.ALTER_TOPIC_CONFIGS,
                new AlterTopicConfigsRequest("api", change, List.of(), null, true));
        assertThat(settingsOf("api").toString()).contains("name=retention.ms, value=7,");
    }

    @Test
    void removingALongerClusterDefaultDeletesRecords() {
        run("configs set brokers log.retention.ms=-1").assertSuccess();
        create("inherits", 30, Map.of());

        var preview =
                api.call(
                        ApiRoutes.PREVIEW_BROKER_CONFIGS,
                        new BrokerSettingsPreviewRequest(null, "log.retention.ms"));

        nodes.commands().run("topics delete inherits");
        run("configs delete brokers log.retention.ms").assertSuccess();
        assertThat(preview.deletions())
                .singleElement()
                .asString()
                .contains("older than 7 d in inherits");
    }

    @Test
    void aTieredTopicLosesRecordsWithItsTierButNotWithItsLocalRetention() {
        create("tiered", 2, Map.of("remote.storage.enable", "true", "segment.ms", "1"));
        produce("tiered", System.currentTimeMillis());
        await().atMost(Duration.ofMinutes(1))
                .until(() ->
                        api.call(
                                                ApiRoutes.TIERS,
                                                new TopicListRequest(
                                                        "tiered", ApiTestClient.FIRST_PAGE))
                                        .items()
                                        .getFirst()
                                        .remoteBytes()
                                > 0);

        assertThat(preview("tiered", "local.retention.ms=7").deletions()).isEmpty();
        assertThat(preview("tiered", "retention.ms=1d").deletions()).hasSize(1);
        assertThat(
                        preview(
                                        "tiered",
                                        "remote.storage.enable=false\nremote.log.delete.on.disable=true")
                                .deletions())
                .singleElement()
                .asString()
                .contains("only the object store has in tiered");
    }
}
