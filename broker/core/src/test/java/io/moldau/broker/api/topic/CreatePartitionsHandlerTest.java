package io.moldau.broker.api.topic;

import static io.moldau.broker.api.HandlerFixture.call;
import static io.moldau.broker.api.HandlerFixture.error;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.HandlerFixture;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsAssignment;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsResponseData.CreatePartitionsTopicResult;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class CreatePartitionsHandlerTest {
    private static final int LATEST = 3;

    private final HandlerFixture fixture = new HandlerFixture();
    private final CreatePartitionsHandler handler = new CreatePartitionsHandler(fixture.metadata);

    @Test
    void addsPartitionsAtEveryVersion() {
        fixture.store.withTopic("t", 1);
        for (int version = 0; version <= LATEST; version++) {
            var response = call(handler, version, request(topic("t", version + 2)));
            assertThat(error(response.results().getFirst().errorCode())).isEqualTo(Errors.NONE);
            assertThat(fixture.image().topic("t").partitions()).hasSize(version + 2);
        }
    }

    @Test
    void rejectsALowerPartitionCount() {
        // given
        fixture.store.withTopic("config-test", 3);

        // when
        var rejected = send(topic("config-test", 1));

        // then
        assertThat(error(rejected.errorCode())).isEqualTo(Errors.INVALID_PARTITIONS);
        assertThat(rejected.errorMessage())
                .isEqualTo(
                        "The topic config-test currently has 3 partition(s);"
                                + " 1 would not be an increase.");
        assertThat(fixture.image().topic("config-test").partitions()).hasSize(3);
    }

    @Test
    void validateOnlyChangesNothing() {
        // given
        fixture.store.withTopic("t", 1);

        // when
        var response = call(handler, LATEST, request(topic("t", 5)).setValidateOnly(true));

        // then
        assertThat(error(response.results().getFirst().errorCode())).isEqualTo(Errors.NONE);
        assertThat(fixture.image().topic("t").partitions()).hasSize(1);
    }

    @Test
    void rejectsAnUnknownTopicAndInvalidAssignments() {
        // given
        fixture.store.withTopic("t", 1);

        // when
        var unknown = send(topic("gone", 2));
        var tooFew = send(assigned("t", 3, List.of(List.of(1))));
        var unknownNode = send(assigned("t", 2, List.of(List.of(7))));
        var noNodes = send(assigned("t", 2, List.of()));

        // then
        assertThat(error(unknown.errorCode())).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(List.of(tooFew, unknownNode, noNodes))
                .extracting(rejected -> error(rejected.errorCode()))
                .containsOnly(Errors.INVALID_REPLICA_ASSIGNMENT);
        assertThat(fixture.image().topic("t").partitions()).hasSize(1);
    }

    @Test
    void rejectsADuplicateTopic() {
        // given
        fixture.store.withTopic("t", 1);

        // when
        var response = call(handler, LATEST, request(topic("t", 2), topic("t", 3)));

        // then
        assertThat(response.results())
                .extracting(result -> error(result.errorCode()))
                .containsExactly(Errors.INVALID_REQUEST);
        assertThat(fixture.image().topic("t").partitions()).hasSize(1);
    }

    private CreatePartitionsTopicResult send(CreatePartitionsTopic topic) {
        return call(handler, LATEST, request(topic)).results().getFirst();
    }

    private static CreatePartitionsRequestData request(CreatePartitionsTopic... topics) {
        var request = new CreatePartitionsRequestData();
        Arrays.stream(topics).forEach(request.topics()::add);
        return request;
    }

    private static CreatePartitionsTopic topic(String name, int count) {
        return new CreatePartitionsTopic().setName(name).setCount(count).setAssignments(null);
    }

    private static CreatePartitionsTopic assigned(
            String name, int count, List<List<Integer>> assignment) {
        return topic(name, count)
                .setAssignments(
                        assignment.stream()
                                .map(nodes -> new CreatePartitionsAssignment().setBrokerIds(nodes))
                                .toList());
    }
}
