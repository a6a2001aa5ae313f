package io.moldau.broker.api.topic;

import static io.moldau.broker.api.HandlerFixture.call;
import static io.moldau.broker.api.HandlerFixture.error;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.access.BuiltInAuthorizer;
import io.moldau.broker.access.RecentDenials;
import io.moldau.broker.api.AuthorizedOperations;
import io.moldau.broker.api.HandlerFixture;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.api.TestConnection;
import io.moldau.broker.api.authz.BuiltInRequestAuthorizer;
import io.moldau.env.Clock;
import io.moldau.metadata.Acls;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData.Cursor;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DescribeTopicPartitionsHandlerTest {
    private final HandlerFixture fixture = new HandlerFixture();
    private final DescribeTopicPartitionsHandler handler =
            new DescribeTopicPartitionsHandler(fixture.metadata, fixture.addresses, 2000);

    @BeforeEach
    void createTopics() {
        fixture.store.withTopic("b", 3);
        fixture.store.withTopic("a", 2);
        fixture.store.withTopic("c", 1);
    }

    @Test
    void topicsAreSortedByName() {
        // when
        var all = describe(0, null);
        var some = describe(0, null, "c", "a");

        // then
        assertThat(partitions(all)).containsExactly("a-0", "a-1", "b-0", "b-1", "b-2", "c-0");
        assertThat(partitions(some)).containsExactly("a-0", "a-1", "c-0");
        assertThat(all.nextCursor()).isNull();
    }

    @Test
    void theBrokerLimitsThePage() {
        var limited = new DescribeTopicPartitionsHandler(fixture.metadata, fixture.addresses, 3);

        var page = HandlerFixture.call(limited, 0, new DescribeTopicPartitionsRequestData());

        assertThat(partitions(page)).containsExactly("a-0", "a-1", "b-0");
        assertThat(page.nextCursor().partitionIndex()).isEqualTo(1);
    }

    private RequestHandler<DescribeTopicPartitionsRequestData, DescribeTopicPartitionsResponseData>
            guardedBy(Acls acls) {
        var guard =
                new BuiltInRequestAuthorizer(
                        new BuiltInAuthorizer(() -> acls, _ -> false, false),
                        new RecentDenials(Clock.system()),
                        fixture::image,
                        () -> false);
        @SuppressWarnings("unchecked")
        var guarded =
                (RequestHandler<
                                DescribeTopicPartitionsRequestData,
                                DescribeTopicPartitionsResponseData>)
                        guard.wrap(List.of(handler)).getFirst();
        return guarded;
    }

    @Test
    void pagesOfAllTopicsHaveEachAuthorizedTopicOnce() {
        var expected = new ArrayList<String>();
        for (int i = 0; i < 1_100; i++) {
            fixture.store.withTopic("denied" + i, 1);
            fixture.store.withTopic("own" + i, 1);
            expected.add("own" + i + "-0");
        }
        var guarded =
                guardedBy(
                        Acls.EMPTY.plus(
                                new AclBinding(
                                        new ResourcePattern(
                                                ResourceType.TOPIC, "own", PatternType.PREFIXED),
                                        new AccessControlEntry(
                                                "User:*",
                                                "*",
                                                AclOperation.DESCRIBE,
                                                AclPermissionType.ALLOW))));
        var request = new DescribeTopicPartitionsRequestData().setResponsePartitionLimit(1_000);

        var first = call(guarded, 0, request);
        var second = call(guarded, 0, request.setCursor(next(first)));
        var beyond = call(guarded, 0, request.setCursor(new Cursor().setTopicName("p")));

        assertThat(partitions(first)).hasSize(1_000);
        assertThat(Stream.concat(partitions(first).stream(), partitions(second).stream()).toList())
                .isEqualTo(expected.stream().sorted().toList());
        assertThat(second.nextCursor()).isNull();
        assertThat(partitions(beyond)).isEmpty();
    }

    @Test
    void aRequestForOnlyDeniedTopicsDoesNotReturnAllTopics() {
        var guarded = guardedBy(Acls.EMPTY);
        var request = new DescribeTopicPartitionsRequestData();
        request.topics().add(new DescribeTopicPartitionsRequestData.TopicRequest().setName("a"));

        var response =
                guarded.handle(new TestConnection().context(handler.key(), 0), request).join();

        assertThat(response.topics())
                .singleElement()
                .matches(topic -> topic.errorCode() == Errors.TOPIC_AUTHORIZATION_FAILED.code())
                .matches(topic -> topic.partitions().isEmpty());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 2000})
    void thePagesCoverEveryPartitionOnce(int limit) {
        // when
        var seen = new ArrayList<String>();
        Cursor cursor = null;
        do {
            var page = describe(limit, cursor);
            assertThat(partitions(page)).hasSizeLessThanOrEqualTo(limit);
            seen.addAll(partitions(page));
            cursor = next(page);
        } while (cursor != null && seen.size() < 100);

        // then
        assertThat(seen).containsExactly("a-0", "a-1", "b-0", "b-1", "b-2", "c-0");
    }

    @Test
    void returnsErrorsForUnknownAndInvalidTopics() {
        // when
        var response = describe(2000, null, "a", "gone", "not legal");

        // then
        assertThat(response.topics())
                .extracting(topic -> error(topic.errorCode()))
                .containsExactly(
                        Errors.NONE,
                        Errors.UNKNOWN_TOPIC_OR_PARTITION,
                        Errors.INVALID_TOPIC_EXCEPTION);
    }

    /// Matches Kafka 4.3.1.
    @Test
    void returnsAuthorizedOperationsUnlessTheNameIsEmpty() {
        // when
        var response = describe(2000, null, "", "a", "gone", "not legal");

        // then
        assertThat(response.topics())
                .extracting(topic -> topic.topicAuthorizedOperations())
                .containsExactly(
                        Integer.MIN_VALUE,
                        AuthorizedOperations.TOPIC,
                        AuthorizedOperations.TOPIC,
                        AuthorizedOperations.TOPIC);
    }

    @Test
    void anUnknownTopicAfterAFullPageStartsTheNextPage() {
        // when
        var page = describe(1, null, "c", "gone");

        // then
        assertThat(partitions(page)).containsExactly("c-0");
        assertThat(next(page)).isEqualTo(new Cursor().setTopicName("gone").setPartitionIndex(0));
    }

    @Test
    void aCursorAtADeletedTopicContinuesWithTheNextTopic() {
        // when
        var response = describe(2000, new Cursor().setTopicName("aa").setPartitionIndex(7));

        // then
        assertThat(partitions(response)).containsExactly("b-0", "b-1", "b-2", "c-0");
    }

    @Test
    void rejectsAnInvalidCursor() {
        // when
        var negative = describe(2000, new Cursor().setTopicName("a").setPartitionIndex(-1), "a");
        var pastTheEnd = describe(2000, new Cursor().setTopicName("z").setPartitionIndex(0), "a");

        // then
        assertThat(List.of(negative, pastTheEnd))
                .flatExtracting(response -> List.copyOf(response.topics()))
                .extracting(topic -> error(topic.errorCode()))
                .containsOnly(Errors.INVALID_REQUEST);
    }

    private DescribeTopicPartitionsResponseData describe(
            int limit, Cursor cursor, String... topics) {
        var request =
                new DescribeTopicPartitionsRequestData()
                        .setTopics(
                                Arrays.stream(topics)
                                        .map(name -> new TopicRequest().setName(name))
                                        .toList())
                        .setCursor(cursor);
        return call(handler, 0, limit == 0 ? request : request.setResponsePartitionLimit(limit));
    }

    private static Cursor next(DescribeTopicPartitionsResponseData page) {
        var next = page.nextCursor();
        return next == null
                ? null
                : new Cursor()
                        .setTopicName(next.topicName())
                        .setPartitionIndex(next.partitionIndex());
    }

    private static List<String> partitions(DescribeTopicPartitionsResponseData response) {
        return response.topics().stream()
                .flatMap(DescribeTopicPartitionsHandlerTest::partitions)
                .toList();
    }

    private static Stream<String> partitions(DescribeTopicPartitionsResponseTopic topic) {
        return topic.partitions().stream()
                .map(partition -> topic.name() + "-" + partition.partitionIndex());
    }
}
