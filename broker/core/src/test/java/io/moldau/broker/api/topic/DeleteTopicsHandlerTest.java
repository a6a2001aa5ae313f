package io.moldau.broker.api.topic;

import static io.moldau.broker.api.HandlerFixture.call;
import static io.moldau.broker.api.HandlerFixture.error;
import static io.moldau.broker.api.HandlerFixture.start;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.HandlerFixture;
import io.moldau.env.Clock;
import io.moldau.metadata.MetadataCommand.CreateTopic;
import io.moldau.metadata.MetadataCommand.DeleteTopic;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResult;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class DeleteTopicsHandlerTest {
    private static final int LATEST = 6;

    private final HandlerFixture fixture = new HandlerFixture();
    private final DeleteTopicsHandler handler =
            new DeleteTopicsHandler(fixture.metadata, fixture::config, Clock.system());

    @Test
    void deletesByNameAtEveryVersion() {
        for (int version = 1; version <= LATEST; version++) {
            // given
            fixture.store.withTopic("t", 1);

            // when
            var response =
                    call(handler, version, version < LATEST ? byNames("t") : byStates(named("t")));

            // then
            assertThat(errors(response)).containsExactly(Errors.NONE);
            assertThat(fixture.image().topic("t")).isNull();
        }
    }

    @Test
    void deletesById() {
        // given
        var id = fixture.store.withTopic("t", 1);

        // when
        var response = call(handler, LATEST, byStates(identified(id)));

        // then
        var result = response.responses().iterator().next();
        assertThat(result.name()).isEqualTo("t");
        assertThat(result.topicId()).isEqualTo(id);
        assertThat(fixture.image().topics()).isEmpty();
    }

    @Test
    void aDeletedNameCanBeUsedAgain() {
        // given
        var first = fixture.store.withTopic("t", 1);
        call(handler, LATEST, byStates(named("t")));

        // when
        var second = fixture.store.withTopic("t", 2);

        // then
        assertThat(second).isNotEqualTo(first);
        assertThat(fixture.image().topic("t").partitions()).hasSize(2);
    }

    @Test
    void deletesARecreatedTopicThatTheNodeHasNotAppliedYet() {
        // given
        var former = fixture.store.withTopic("t", 1);
        fixture.store.hold();
        var _ = fixture.store.submit(new DeleteTopic(former));
        var _ =
                fixture.store.submit(
                        CreateTopic.withAutomaticPlacement(
                                "t", Uuid.randomUuid(), 1, 1, Map.of(), 1));

        // when
        var response = start(handler, LATEST, byStates(named("t")));
        fixture.store.release();

        // then
        assertThat(errors(response.join())).containsExactly(Errors.NONE);
        assertThat(fixture.image().topic("t")).isNull();
    }

    @Test
    void theResponseWaitsUntilTheTopicIsDeleted() {
        // given
        fixture.store.withTopic("t", 1);
        fixture.store.hold();

        // when
        var response = start(handler, LATEST, byStates(named("t")));

        // then
        assertThat(response).isNotDone();
        fixture.store.release();
        assertThat(response).isDone();
    }

    @Test
    void distinguishesAnUnknownNameFromAnUnknownId() {
        // when
        var byName = call(handler, 5, byNames("gone"));
        var byId = call(handler, LATEST, byStates(identified(Uuid.randomUuid())));

        // then
        assertThat(errors(byName)).containsExactly(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(errors(byId)).containsExactly(Errors.UNKNOWN_TOPIC_ID);
        assertThat(byName.responses())
                .extracting(DeletableTopicResult::errorMessage)
                .allMatch(message -> message.contains("gone"));
    }

    @Test
    void rejectsADuplicateTopic() {
        // given
        var id = fixture.store.withTopic("t", 1);

        // when
        var twice = call(handler, 5, byNames("t", "t"));
        var bothWays = call(handler, LATEST, byStates(named("t"), identified(id)));

        // then
        assertThat(errors(twice)).containsExactly(Errors.INVALID_REQUEST);
        assertThat(errors(bothWays)).containsOnly(Errors.INVALID_REQUEST);
        assertThat(fixture.image().topic("t")).isNotNull();
    }

    @Test
    void requiresExactlyOneOfNameAndId() {
        // given
        var id = fixture.store.withTopic("t", 1);

        // when
        var response = call(handler, LATEST, byStates(named("t").setTopicId(id), named(null)));

        // then
        assertThat(errors(response)).containsOnly(Errors.INVALID_REQUEST).hasSize(2);
        assertThat(fixture.image().topic("t")).isNotNull();
    }

    @Test
    void deletesNothingIfDeletionIsDisabled() {
        // given
        var disabled = new HandlerFixture("delete.topic.enable", "false");
        disabled.store.withTopic("t", 1);
        var disabledHandler =
                new DeleteTopicsHandler(disabled.metadata, disabled::config, Clock.system());

        // when
        var old = call(disabledHandler, 2, byNames("t"));
        var later = call(disabledHandler, LATEST, byStates(named("t")));

        // then
        assertThat(errors(old)).containsExactly(Errors.INVALID_REQUEST);
        assertThat(errors(later)).containsExactly(Errors.TOPIC_DELETION_DISABLED);
        assertThat(disabled.image().topic("t")).isNotNull();
    }

    private static DeleteTopicsRequestData byNames(String... names) {
        return new DeleteTopicsRequestData().setTopicNames(Arrays.asList(names));
    }

    private static DeleteTopicsRequestData byStates(DeleteTopicState... states) {
        return new DeleteTopicsRequestData().setTopics(Arrays.asList(states));
    }

    private static DeleteTopicState named(String name) {
        return new DeleteTopicState().setName(name);
    }

    private static DeleteTopicState identified(Uuid id) {
        return new DeleteTopicState().setName(null).setTopicId(id);
    }

    private static List<Errors> errors(DeleteTopicsResponseData response) {
        return response.responses().stream().map(result -> error(result.errorCode())).toList();
    }
}
