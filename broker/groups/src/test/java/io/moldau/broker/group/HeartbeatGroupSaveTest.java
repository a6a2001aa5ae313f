package io.moldau.broker.group;

import static io.moldau.broker.group.ClassicGroupClient.resultOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.group.consumer.ConsumerHeartbeat;
import io.moldau.broker.group.share.ShareHeartbeat;
import io.moldau.broker.group.streams.StreamsHeartbeat;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.streams.Topology;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.CoordinatorNotAvailableException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.NotCoordinatorException;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Consumer, share and streams groups treat each outcome of a save in the same way.
class HeartbeatGroupSaveTest {
    private static final List<String> TOPICS = List.of("t");

    enum Type {
        CONSUMER,
        SHARE,
        STREAMS
    }

    @AutoClose private final GroupCoordinatorFixture fixture = new GroupCoordinatorFixture(1, 3);
    private final InMemoryMetadataStore store = fixture.store;
    private final GroupCoordinator groups = fixture.start(1);

    @BeforeEach
    void holdSaves() {
        store.apply(new RaiseFeatureLevel(store.image().clusterId(), FeatureLevel.NEWEST));
        store.hold();
    }

    @ParameterizedTest
    @EnumSource
    void changeDuringASaveWaitsForTheNextSave(Type type) {
        var first = join(type, "anne");
        var second = join(type, "bert");
        assertThat(first).isNotDone();
        assertThat(store.heldCount()).isOne();

        store.releaseFirst();

        resultOf(first);
        fixture.awaitTasks();
        assertThat(second).isNotDone();
        store.releaseFirst();
        resultOf(second);
    }

    @ParameterizedTest
    @EnumSource
    void unexpectedRejectionIsRetriedWithoutAnotherRequest(Type type) {
        var response = join(type, "anne");

        store.rejectInFlight(Errors.UNKNOWN_SERVER_ERROR);
        store.release();

        assertThatThrownBy(() -> resultOf(response))
                .hasRootCauseInstanceOf(CoordinatorNotAvailableException.class);
        await().atMost(Duration.ofSeconds(30)).until(() -> store.image().hasGroup("g"));
    }

    @ParameterizedTest
    @EnumSource
    void aSaveThatIsTooLargeFailsItsRequestAndIsNotRepeated(Type type) {
        var response = join(type, "anne");

        store.rejectInFlight(Errors.MESSAGE_TOO_LARGE);
        store.release();

        assertThatThrownBy(() -> resultOf(response))
                .hasRootCauseInstanceOf(InvalidRequestException.class);
        fixture.awaitTasks();
        fixture.awaitTasks();
        assertThat(store.image().hasGroup("g")).isFalse();
        resultOf(join(type, "bert"));
        var saved = store.image();
        assertThat(
                        Stream.of(
                                        saved.consumerGroup("g"),
                                        saved.shareGroups().group("g"),
                                        saved.streamsGroup("g"))
                                .toList()
                                .toString())
                .contains("bert")
                .doesNotContain("=anne");
    }

    @ParameterizedTest
    @EnumSource
    void deposedCoordinatorFailsAllHeldResponses(Type type) {
        var responses = List.of(join(type, "anne"), join(type, "bert"));

        store.rejectInFlight(Errors.NOT_COORDINATOR);

        for (var response : responses) {
            assertThatThrownBy(() -> resultOf(response))
                    .hasRootCauseInstanceOf(NotCoordinatorException.class);
        }
    }

    private CompletableFuture<?> join(Type type, String member) {
        var response =
                switch (type) {
                    case CONSUMER ->
                            groups.heartbeat("g", consumerJoin(member), TopicAuthorizer.ALLOW_ALL);
                    case SHARE ->
                            new ShareGroupCoordinator(groups)
                                    .heartbeat(
                                            "g",
                                            new ShareHeartbeat(member, 0, null, TOPICS, "", ""));
                    case STREAMS ->
                            new StreamsGroupCoordinator(groups).heartbeat("g", streamsJoin(member));
                };
        fixture.awaitTasks();
        return response;
    }

    private static ConsumerHeartbeat consumerJoin(String member) {
        var none = Optional.<String>empty();
        return new ConsumerHeartbeat(
                member,
                0,
                none,
                none,
                60_000,
                Optional.of(TOPICS),
                none,
                none,
                Optional.of(Set.of()),
                "",
                "",
                Optional.empty());
    }

    private static StreamsHeartbeat streamsJoin(String member) {
        var source =
                new Topology.Subtopology("0", TOPICS, List.of(), List.of(), List.of(), List.of());
        return new StreamsHeartbeat(
                member,
                0,
                new Topology(0, List.of(source)),
                new StreamsHeartbeat.MemberUpdate(
                        null, null, "", "", 60_000, member, null, Map.of()),
                StreamsHeartbeat.TaskReport.UNCHANGED,
                0,
                false,
                true);
    }
}
