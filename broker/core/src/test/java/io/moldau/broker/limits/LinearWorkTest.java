package io.moldau.broker.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.access.BuiltInAuthorizer;
import io.moldau.broker.access.RecentDenials;
import io.moldau.broker.api.CountingList;
import io.moldau.broker.api.FakeConnection;
import io.moldau.broker.api.HandlerFixture;
import io.moldau.broker.api.KeyedCollections;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.api.authz.BuiltInRequestAuthorizer;
import io.moldau.broker.api.cluster.DescribeLogDirsHandler;
import io.moldau.broker.api.cluster.LogDirs;
import io.moldau.broker.api.config.DescribeConfigsHandler;
import io.moldau.broker.api.config.LogLevels;
import io.moldau.broker.api.group.ListGroupsHandler;
import io.moldau.broker.api.group.OffsetFetchHandler;
import io.moldau.broker.api.group.ParsedOffsetCommit;
import io.moldau.broker.api.topic.DeleteTopicsHandler;
import io.moldau.broker.group.GroupCoordinator;
import io.moldau.broker.group.GroupCoordinatorSettings;
import io.moldau.broker.shard.Shards;
import io.moldau.env.Clock;
import io.moldau.metadata.Acls;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.metadata.MetadataCommand.CreateTopic;
import io.moldau.metadata.MetadataCommand.DeleteTopic;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.decision.ReplicaLoadCounter;
import io.moldau.metadata.decision.TopicPlacement;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData.DescribableLogDirTopic;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Handlers read the lists of a request a constant number of times.
class LinearWorkTest {
    private final HandlerFixture fixture = new HandlerFixture();
    private final Shards shards = Shards.start(1, "test-group", Clock.system());
    private final GroupCoordinator groups =
            new GroupCoordinator(
                    1, shards, fixture.store, GroupCoordinatorSettings.defaults(), Clock.system());

    @BeforeEach
    void start() {
        fixture.store.withOffsetsTopic(1).onPublished(groups);
        fixture.store.withTopic("t", 1);
        groups.start();
    }

    @AfterEach
    void close() {
        groups.close();
        shards.close();
    }

    /// Passes the request without serializing it, so that the handler reads the original lists.
    private static <Q extends ApiMessage, S extends ApiMessage> S handle(
            RequestHandler<Q, S> handler, Q request) {
        return handler.handle(FakeConnection.context(handler.key(), handler.maxVersion()), request)
                .join();
    }

    @SuppressWarnings("unchecked") // The wrapper has the types of the handler.
    private <Q extends ApiMessage, S extends ApiMessage> RequestHandler<Q, S> authorized(
            RequestHandler<Q, S> handler, boolean isSuperUser) {

        var authorizer =
                new BuiltInRequestAuthorizer(
                        new BuiltInAuthorizer(() -> Acls.EMPTY, _ -> isSuperUser, false),
                        new RecentDenials(Clock.system()),
                        fixture::image,
                        () -> true);
        return (RequestHandler<Q, S>) authorizer.wrap(List.of(handler)).getFirst();
    }

    @Test
    void offsetFetchWithManyGroups() {
        var requested = new CountingList<>(i -> new OffsetFetchRequestGroup().setGroupId("g" + i));

        var response =
                handle(
                        authorized(
                                new OffsetFetchHandler(
                                        groups,
                                        fixture.store,
                                        _ -> CompletableFuture.completedFuture(Map.of())),
                                true),
                        new OffsetFetchRequestData().setGroups(requested));

        assertThat(response.groups())
                .hasSize(CountingList.SIZE)
                .allMatch(group -> group.errorCode() == 0);
        requested.assertLinearReads();
    }

    /// The results have equal keys. Removing them from their collection one by one takes minutes.
    @Test
    void deleteTopicsWithManyDeniedIds() {
        var topics =
                IntStream.range(1, 5_000)
                        .mapToObj(i ->
                                new DeleteTopicState().setName(null).setTopicId(new Uuid(7, i)))
                        .toList();

        var response =
                handle(
                        authorized(
                                new DeleteTopicsHandler(
                                        fixture.metadata, fixture::config, Clock.system()),
                                false),
                        new DeleteTopicsRequestData().setTopics(topics));

        assertThat(response.responses().stream().map(topic -> Errors.forCode(topic.errorCode())))
                .hasSameSizeAs(topics)
                .containsOnly(Errors.UNKNOWN_TOPIC_ID);
    }

    @Test
    void aPresizedKeyedCollectionDoesNotGrow() {
        var topics =
                new MetadataResponseData.MetadataResponseTopicCollection(
                        KeyedCollections.capacityFor(100));
        var hashed = new AtomicInteger();
        for (int i = 0; i < 100; i++) {
            topics.add(
                    new MetadataResponseData.MetadataResponseTopic() {
                        @Override
                        public int hashCode() {
                            hashed.incrementAndGet();
                            return super.hashCode();
                        }

                        @Override
                        public boolean equals(Object other) {
                            return super.equals(other);
                        }
                    }.setName("t" + i));
        }

        assertThat(hashed).hasValue(topics.size());
    }

    @Test
    void aReusedLoadCounterPlacesLikeANewOne() {
        fixture.store.withNode(2).withNode(3);
        var load = new ReplicaLoadCounter();
        for (int i = 0; i < 30; i++) {
            var create =
                    CreateTopic.withAutomaticPlacement(
                            "p" + i, Uuid.randomUuid(), 2, 2, Map.of(), i);

            var placed = TopicPlacement.withAssignment(create, fixture.image(), load);

            assertThat(placed)
                    .isEqualTo(
                            TopicPlacement.withAssignment(
                                    create, fixture.image(), new ReplicaLoadCounter()));
            fixture.store.submit(placed).join();
            if (i % 3 == 2) {
                fixture.store
                        .submit(new DeleteTopic(fixture.image().topic("p" + (i - 2)).id()))
                        .join();
            }
        }
    }

    @Test
    void listGroupsWithManyFilters() {
        var commits = ParsedOffsetCommit.parse(List.of(commitOf("t")), false, fixture.image(), 0);
        for (int i = 0; i < CountingList.SIZE; i++) {
            fixture.store
                    .submit(
                            new CommitOffsets(
                                    "g" + i,
                                    0,
                                    -1,
                                    commits.valid(),
                                    MetadataCommand.ANY_COORDINATOR))
                    .join();
        }
        var states = new CountingList<>(i -> i == CountingList.SIZE - 1 ? "EMPTY" : "s" + i);

        var response =
                handle(
                        new ListGroupsHandler(groups),
                        new ListGroupsRequestData().setStatesFilter(states));

        assertThat(response.groups()).hasSize(CountingList.SIZE);
        states.assertLinearReads();
    }

    private static OffsetCommitRequestTopic commitOf(String topic) {
        return new OffsetCommitRequestTopic()
                .setName(topic)
                .setPartitions(List.of(new OffsetCommitRequestPartition()));
    }

    @Test
    void offsetCommitWithManyDeletedTopics() {
        var deleted = new CountingList<>(i -> fixture.store.withTopic("t" + i, 1));
        var topics = new CountingList<>(i -> commitOf("t" + i));

        var response =
                ParsedOffsetCommit.parse(topics, false, fixture.image(), 0)
                        .complete(new Outcome.OffsetsCommitted(deleted));

        assertThat(response.topics())
                .allMatch(topic ->
                        topic.partitions().getFirst().errorCode()
                                == Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
        deleted.assertLinearReads();
    }

    @Test
    void describeConfigsWithManyKeys() {
        var keys = new CountingList<>(i -> i == 0 ? "retention.ms" : "k" + i);
        var resource =
                new DescribeConfigsResource()
                        .setResourceType(ConfigResource.Type.TOPIC.id())
                        .setResourceName("t")
                        .setConfigurationKeys(keys);
        var handler =
                new DescribeConfigsHandler(
                        1, fixture.metadata, fixture::config, LogLevels.ofThisProcess(), List::of);

        var response =
                handle(handler, new DescribeConfigsRequestData().setResources(List.of(resource)));

        assertThat(response.results().getFirst().configs()).hasSize(1);
        keys.assertLinearReads();
    }

    @Test
    void describeLogDirsWithManyPartitions() {
        var partitions = new CountingList<>(i -> i);
        var request = new DescribeLogDirsRequestData();
        request.topics().add(new DescribableLogDirTopic().setTopic("t").setPartitions(partitions));
        LogDirs directories =
                filter -> {
                    assertThat(
                                    IntStream.range(0, CountingList.SIZE)
                                            .mapToObj(i -> new TopicPartition("t", i)))
                            .allMatch(filter);
                    return CompletableFuture.completedFuture(List.of());
                };

        handle(new DescribeLogDirsHandler(directories), request);

        partitions.assertLinearReads();
    }
}
