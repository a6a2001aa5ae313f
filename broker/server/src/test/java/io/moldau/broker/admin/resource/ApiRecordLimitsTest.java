package io.moldau.broker.admin.resource;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.admin.cluster.Caller;
import io.moldau.broker.admin.model.RecordModel.ReadFrom;
import io.moldau.broker.admin.model.RecordModel.ReadRecordsRequest;
import io.moldau.broker.admin.model.RecordModel.RecordPage;
import io.moldau.broker.admin.model.RecordModel.RecordQuery;
import io.moldau.broker.admin.model.RecordModel.ResendRequest;
import io.moldau.broker.admin.model.RecordModel.StopReason;
import io.moldau.broker.admin.model.RecordModel.TopicRecord;
import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.broker.app.InProcessNodes;
import io.moldau.broker.app.TestNodes;
import io.moldau.testing.Tier;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Reads records that are small in the log, but large as objects or as JSON.
class ApiRecordLimitsTest {
    @TempDir static Path directory;
    private static InProcessNodes nodes;
    private static ApiTestClient api;

    @BeforeAll
    static void start() throws Exception {
        nodes = TestNodes.withApi(directory, 1, Map.of());
        api = nodes.api(1).withToken();
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    private static RecordQuery from(ReadFrom from, int limit) {
        return new RecordQuery(
                null, from, null, null, null, null, null, limit, null, null, null, false);
    }

    private static RecordPage read(String topic, RecordQuery query) {
        return api.call(ApiRoutes.RECORDS, new ReadRecordsRequest(topic, query, null, 20));
    }

    private static List<TopicRecord> readAll(String topic, RecordQuery first) {
        var page = read(topic, first);
        var records = new ArrayList<>(page.records());
        while (page.stoppedBy() != StopReason.END) {
            page =
                    read(
                            topic,
                            new RecordQuery(
                                    null,
                                    null,
                                    null,
                                    null,
                                    page.cursor(),
                                    null,
                                    null,
                                    first.limit(),
                                    null,
                                    null,
                                    null,
                                    false));
            records.addAll(page.records());
        }
        return records;
    }

    private static List<String> values(List<TopicRecord> records) {
        return records.stream().map(record -> record.value().text()).toList();
    }

    @Test
    void omitsARecordWithTooManyHeadersAndReturnsTheOthersOfItsBatch() {
        api.createTopic("headers", 1, 1, Map.of());
        Header header = new RecordHeader("", (byte[]) null);
        try (var producer =
                nodes.clients()
                        .with(Map.of("batch.size", 1 << 19, "linger.ms", 10_000))
                        .producer()) {
            for (int i = 0; i < 14; i++) {
                var headers = Collections.nCopies(i == 1 ? 10_001 : 10_000, header);
                var _ = producer.send(new ProducerRecord<>("headers", 0, "key", "" + i, headers));
            }
        }
        var others = IntStream.range(0, 14).filter(i -> i != 1).mapToObj(i -> "" + i).toList();

        var page = read("headers", from(ReadFrom.OLDEST, 50));

        assertThat(page.stoppedBy()).isEqualTo(StopReason.BYTES);
        assertThat(page.notices())
                .containsExactly(
                        "Offset 1 of partition 0 is omitted: the record has more than 10000 headers.");
        assertThat(values(readAll("headers", from(ReadFrom.OLDEST, 50)))).isEqualTo(others);
        assertThat(values(readAll("headers", from(ReadFrom.NEWEST, 50))))
                .isEqualTo(others.reversed());
    }

    @Test
    void countsEscapedControlCharactersTowardsTheSizeOfAResponse() throws Exception {
        api.createTopic("escapes", 1, 1, Map.of());
        try (var producer =
                nodes.clients()
                        .with(Map.of("compression.type", "gzip", "max.request.size", 4 << 20))
                        .producer()) {
            for (int size : List.of(2 << 20, 1 << 20, 1 << 20)) {
                producer.send(new ProducerRecord<>("escapes", "\0".repeat(size))).get();
            }
        }
        var query = from(ReadFrom.OLDEST, 5);

        var whole =
                api.call(
                        ApiRoutes.RECORDS,
                        new ReadRecordsRequest("escapes", query, null, Integer.MAX_VALUE));

        assertThat(whole.records()).extracting(TopicRecord::offset).containsExactly(1L);
        assertThat(whole.stoppedBy()).isEqualTo(StopReason.BYTES);
        assertThat(whole.notices())
                .containsExactly(
                        "Offset 0 of partition 0 is omitted: the record exceeds 8 MiB as JSON.");
        assertThat(read("escapes", query).records()).hasSize(3);
    }

    /// The quota delays each resend by 2 s, so the third one ends after 4 s if it has to wait.
    @Test
    @Tag(Tier.FULL)
    void resendsCountTowardsTheLimitOnConcurrentReads() throws Exception {
        api.createTopic("resent", 1, 1, Map.of());
        try (var producer = nodes.clients().producer();
                var admin = nodes.clients().admin()) {
            producer.send(new ProducerRecord<>("resent", "x".repeat(10_000))).get();
            var quota =
                    new ClientQuotaAlteration(
                            new ClientQuotaEntity(
                                    Map.of(ClientQuotaEntity.CLIENT_ID, Caller.CLIENT_ID)),
                            List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 1.0)));
            admin.alterClientQuotas(List.of(quota)).all().get();
        }
        Callable<Object> resend =
                () -> api.call(ApiRoutes.RESEND, new ResendRequest("resent", 0, 0, null, null));
        long startNanos = System.nanoTime();

        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var response : threads.invokeAll(Collections.nCopies(3, resend))) {
                response.get();
            }
        }

        assertThat(Duration.ofNanos(System.nanoTime() - startNanos))
                .isGreaterThanOrEqualTo(Duration.ofSeconds(4));
    }
}
