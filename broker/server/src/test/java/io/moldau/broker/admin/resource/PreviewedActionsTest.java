package io.moldau.broker.admin.resource;

import static io.moldau.broker.admin.model.ApiError.CHANGED_SINCE_SHOWN;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.admin.model.ClusterModel.TransactionRequest;
import io.moldau.broker.admin.model.DeadLetterModel.DeadLettersRequest;
import io.moldau.broker.admin.model.DeadLetterModel.RedriveRequest;
import io.moldau.broker.admin.model.GroupModel.DeleteGroupRequest;
import io.moldau.broker.admin.model.GroupModel.GroupListRequest;
import io.moldau.broker.admin.model.GroupModel.GroupRequest;
import io.moldau.broker.admin.model.GroupModel.OffsetChange;
import io.moldau.broker.admin.model.GroupModel.ResetOffsetsRequest;
import io.moldau.broker.admin.model.GroupModel.ResetTarget;
import io.moldau.broker.admin.model.RecordModel.NewData;
import io.moldau.broker.admin.model.RecordModel.ProduceRecordRequest;
import io.moldau.broker.admin.model.RecordModel.ResendRequest;
import io.moldau.broker.admin.model.TopicModel.AlterTopicConfigsRequest;
import io.moldau.broker.admin.model.TopicModel.CreatePartitionsRequest;
import io.moldau.broker.admin.model.TopicModel.DeleteTopicRequest;
import io.moldau.broker.admin.model.TopicModel.PartitionTrim;
import io.moldau.broker.admin.model.TopicModel.TopicRequest;
import io.moldau.broker.admin.model.TopicModel.TrimRequest;
import io.moldau.broker.admin.model.TopicModel.TrimTarget;
import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.broker.app.InProcessNodes;
import io.moldau.broker.app.TestNodes;
import io.moldau.broker.deadletter.DeadLetter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// An action of the admin API does what its preview showed, once, to the object that was shown. The
/// repetitions go to another node.
class PreviewedActionsTest {
    @TempDir static Path directory;
    private static InProcessNodes nodes;
    private static ApiTestClient api;
    private static ApiTestClient other;

    @BeforeAll
    static void start() {
        nodes =
                TestNodes.withApi(
                        directory,
                        2,
                        Map.of(
                                "offsets.topic.num.partitions",
                                "1",
                                "transaction.state.log.num.partitions",
                                "1"));
        api = nodes.api(1).withToken();
        other = nodes.api(2).withToken();
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    /// Creates a topic with the records 0, 1 and 2, and returns its id.
    private static String create(String topic) {
        api.createTopic(topic, 1, 1, Map.of());
        try (var producer = nodes.clients().producer()) {
            List.of("0", "1", "2")
                    .forEach(value -> {
                        var _ = producer.send(new ProducerRecord<>(topic, value));
                    });
        }
        return api.call(ApiRoutes.TOPIC, new TopicRequest(topic)).id();
    }

    private static String replace(String topic) {
        api.call(ApiRoutes.DELETE_TOPIC, new DeleteTopicRequest(topic, null));
        return create(topic);
    }

    private static ResetOffsetsRequest skipOne(String group, List<OffsetChange> previewed) {
        return new ResetOffsetsRequest(
                group,
                ResetTarget.SHIFT,
                1L,
                null,
                null,
                List.of(),
                !previewed.isEmpty(),
                previewed);
    }

    /// Commits offset 0 of a new topic, and returns the execution of a previewed shift by one.
    private static ResetOffsetsRequest previewedSkip(String name) {
        create(name);
        commit(name, 0);
        return skipOne(name, api.call(ApiRoutes.RESET_OFFSETS, skipOne(name, List.of())).changes());
    }

    private static void commit(String name, long offset) {
        nodes.clients().commit(name, new TopicPartition(name, 0), offset);
    }

    private static long committed(String group) {
        return api.call(
                        ApiRoutes.GROUP_OFFSETS,
                        new GroupListRequest(group, ApiTestClient.FIRST_PAGE))
                .items()
                .getFirst()
                .offset();
    }

    private static TrimRequest empty(String topic, List<PartitionTrim> previewed) {
        return new TrimRequest(
                topic, TrimTarget.END, null, null, null, !previewed.isEmpty(), null, previewed);
    }

    private static String token(String topic) {
        return api.call(ApiRoutes.IDEMPOTENCE_TOKEN, new TopicRequest(topic)).token();
    }

    private static ProduceRecordRequest record(String topic, String topicId, String token) {
        return new ProduceRecordRequest(
                topic, null, null, new NewData("new", null, null), List.of(), topicId, token);
    }

    @Test
    void aRepeatedShiftSkipsOneRecord() {
        var reset = previewedSkip("repeated");

        var first = api.call(ApiRoutes.RESET_OFFSETS, reset);

        assertThat(other.call(ApiRoutes.RESET_OFFSETS, reset)).isEqualTo(first);
        assertThat(committed("repeated")).isEqualTo(1);
    }

    @Test
    void aResetIsRejectedAfterTheGroupHasMoved() {
        var reset = previewedSkip("moved");
        commit("moved", 3);

        assertThat(other.send(ApiRoutes.RESET_OFFSETS, reset).code())
                .isEqualTo(CHANGED_SINCE_SHOWN);
        assertThat(committed("moved")).isEqualTo(3);
    }

    @Test
    void aResetIsRejectedAfterItsOffsetWasDeleted() {
        var reset = previewedSkip("trimmed");
        api.call(
                ApiRoutes.TRIM_TOPIC,
                new TrimRequest("trimmed", TrimTarget.END, null, null, null, true));

        assertThat(other.send(ApiRoutes.RESET_OFFSETS, reset).body())
                .contains("trimmed-0 no longer has offset 1");
    }

    @Test
    void aResetIsRejectedForALaterTopicOfTheSameName() {
        var reset = previewedSkip("again");
        replace("again");
        commit("again", 0);

        assertThat(other.send(ApiRoutes.RESET_OFFSETS, reset).code())
                .isEqualTo(CHANGED_SINCE_SHOWN);
    }

    @Test
    void aTrimKeepsTheRecordsThatArrivedAfterItsPreview() {
        create("growing");
        var trim =
                empty(
                        "growing",
                        api.call(ApiRoutes.TRIM_TOPIC, empty("growing", List.of())).partitions());
        api.call(ApiRoutes.PRODUCE, record("growing", null, null));

        api.call(ApiRoutes.TRIM_TOPIC, trim);
        other.call(ApiRoutes.TRIM_TOPIC, trim);

        assertThat(nodes.clients().readValues("growing", 0)).containsExactly("new");
    }

    @Test
    void noActionReachesALaterTopicOfTheSameName() {
        var name = "replaced";
        var shown = create(name);
        var token = token(name);
        var current = replace(name);

        assertThat(
                        List.of(
                                other.send(
                                        ApiRoutes.DELETE_TOPIC,
                                        new DeleteTopicRequest(name, shown)),
                                other.send(
                                        ApiRoutes.TRIM_TOPIC,
                                        new TrimRequest(
                                                name,
                                                TrimTarget.END,
                                                null,
                                                null,
                                                null,
                                                true,
                                                shown,
                                                List.of())),
                                other.send(
                                        ApiRoutes.CREATE_PARTITIONS,
                                        new CreatePartitionsRequest(name, 2, shown)),
                                other.send(
                                        ApiRoutes.ALTER_TOPIC_CONFIGS,
                                        new AlterTopicConfigsRequest(
                                                name,
                                                Map.of("retention.ms", "1"),
                                                List.of(),
                                                shown,
                                                true)),
                                other.send(ApiRoutes.PRODUCE, record(name, shown, null)),
                                other.send(ApiRoutes.PRODUCE, record(name, null, token)),
                                other.send(
                                        ApiRoutes.RESEND,
                                        new ResendRequest(
                                                name, 0, 0, null, null, false, shown, null))))
                .extracting(ApiTestClient.Response::code)
                .containsOnly(CHANGED_SINCE_SHOWN);
        assertThat(nodes.clients().readValues(name, 0)).containsExactly("0", "1", "2");
        other.call(ApiRoutes.DELETE_TOPIC, new DeleteTopicRequest(name, current));
        assertThat(other.send(ApiRoutes.TOPIC, new TopicRequest(name)).status()).isEqualTo(404);
    }

    @Test
    void aRedriveIsRejectedForALaterDeadLetterTopic() {
        create("dlq.jobs");
        nodes.clients(1).configureGroup("jobs", Map.of(DeadLetter.TOPIC_CONFIG, "dlq.jobs"));
        var shown = api.call(ApiRoutes.DEAD_LETTERS, new DeadLettersRequest("jobs", false, null));
        replace("dlq.jobs");

        assertThat(
                        api.send(
                                        ApiRoutes.REDRIVE,
                                        new RedriveRequest("jobs", null, shown.topicId(), null))
                                .code())
                .isEqualTo(CHANGED_SINCE_SHOWN);
    }

    @Test
    void aRepeatedProduceStoresOneRecordEvenAfterPartitionsWereAdded() {
        api.createTopic("once", 5, 2, Map.of());
        var record = record("once", null, token("once"));
        var first = api.call(ApiRoutes.PRODUCE, record);
        other.call(ApiRoutes.CREATE_PARTITIONS, new CreatePartitionsRequest("once", 7, null));

        assertThat(other.call(ApiRoutes.PRODUCE, record)).isEqualTo(first);
        assertThat(nodes.clients().read("once")).hasSize(1);
    }

    @Test
    void aRepeatedResendStoresOneRecord() {
        var id = create("resent");
        var resend = new ResendRequest("resent", 0, 1, null, null, false, id, token("resent"));

        assertThat(api.call(ApiRoutes.RESEND, resend))
                .isEqualTo(other.call(ApiRoutes.RESEND, resend));
        assertThat(nodes.clients().readValues("resent", 0)).containsExactly("0", "1", "2", "1");
    }

    @Test
    void aGroupIsNotDeletedAfterAConsumerHasUsedIt() {
        previewedSkip("used");
        var shown = api.call(ApiRoutes.GROUP, new GroupRequest("used")).offsetsDigest();
        commit("used", 2);

        assertThat(api.send(ApiRoutes.DELETE_GROUP, new DeleteGroupRequest("used", shown)).code())
                .isEqualTo(CHANGED_SINCE_SHOWN);
        var current = api.call(ApiRoutes.GROUP, new GroupRequest("used")).offsetsDigest();
        other.call(ApiRoutes.DELETE_GROUP, new DeleteGroupRequest("used", current));
    }

    @Test
    void anAbortLeavesALaterTransactionOpen() throws Exception {
        create("payments");
        try (var producer = nodes.clients().with("transactional.id", "payer").producer()) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("payments", "late")).get();

            assertThat(
                            api.send(
                                            ApiRoutes.ABORT_TRANSACTION,
                                            new TransactionRequest("payer", 1L))
                                    .code())
                    .isEqualTo(CHANGED_SINCE_SHOWN);
            var open =
                    api.call(ApiRoutes.TRANSACTIONS, ApiTestClient.FIRST_PAGE).items().getFirst();
            other.call(
                    ApiRoutes.ABORT_TRANSACTION,
                    new TransactionRequest("payer", open.startedAtMs()));
        }
    }
}
