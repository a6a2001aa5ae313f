package io.moldau.broker.admin.resource;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.admin.model.RecordModel.ReadFrom;
import io.moldau.broker.admin.model.RecordModel.ReadRecordsRequest;
import io.moldau.broker.admin.model.RecordModel.RecordQuery;
import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.broker.app.TestNodes;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ApiReadQuotaTest {
    private static final int READERS = 12;

    private static ApiTestClient.Response read(ApiTestClient api) {
        var query =
                new RecordQuery(
                        null,
                        ReadFrom.OLDEST,
                        null,
                        null,
                        null,
                        null,
                        null,
                        100,
                        null,
                        null,
                        null,
                        false);
        return api.send(ApiRoutes.RECORDS, new ReadRecordsRequest("t", query, null, 0));
    }

    @Test
    void aThrottledUserDelaysNoOtherReader(@TempDir Path directory) throws Exception {
        var settings = new HashMap<>(TestNodes.SECURED);
        settings.put("allow.everyone.if.no.acl.found", "true");
        try (var nodes = TestNodes.withApi(directory, 1, settings);
                var threads = Executors.newCachedThreadPool()) {
            var root = nodes.api(1).login("root", TestNodes.PASSWORD);
            var guest = nodes.api(1).login("guest", TestNodes.PASSWORD);
            var clients =
                    nodes.clients()
                            .with(
                                    Map.of(
                                            "security.protocol",
                                            "SASL_PLAINTEXT",
                                            "sasl.mechanism",
                                            "SCRAM-SHA-512",
                                            "sasl.jaas.config",
                                            "%s required username=root password='%s';"
                                                    .formatted(
                                                            ScramLoginModule.class.getName(),
                                                            TestNodes.PASSWORD)));
            clients.createTopic("t", 1);
            try (var producer = clients.producer();
                    var admin = clients.admin()) {
                producer.send(new ProducerRecord<>("t", "x".repeat(200_000))).get();
                var rate = new ClientQuotaAlteration.Op("consumer_byte_rate", 1000.0);
                admin.alterClientQuotas(
                                List.of(
                                        new ClientQuotaAlteration(
                                                new ClientQuotaEntity(Map.of("user", "guest")),
                                                List.of(rate))))
                        .all()
                        .get();
            }
            assertThat(read(guest).status()).isEqualTo(200); // Uses the quota of several minutes.

            var isDone = new AtomicBoolean();
            var answered = new CountDownLatch(1);
            for (int i = 0; i < READERS; i++) {
                threads.execute(() -> {
                    while (!isDone.get()) {
                        if (read(guest).status() == 200) {
                            answered.countDown();
                        }
                    }
                });
            }

            // Behind readers that hold the two permits for 2 s each, this one would give up after 8
            // s.
            try {
                assertThat(answered.await(1, TimeUnit.MINUTES)).isTrue();
                assertThat(read(root).status()).isEqualTo(200);
            } finally {
                isDone.set(true);
            }
        }
    }
}
