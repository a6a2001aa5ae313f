package io.moldau.broker.api.authz;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.access.BuiltInAuthorizer;
import io.moldau.broker.access.RecentDenials;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.api.TestConnection;
import io.moldau.env.Clock;
import io.moldau.metadata.Acls;
import io.moldau.metadata.ClusterImage;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicConfigs;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResult;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Authorizes requests with handlers that accept every topic.
class BuiltInRequestAuthorizerTest {
    private static final int DEFAULT_VERSION = 6;

    private final RecordingHandler handler = new RecordingHandler();

    private static final class RecordingHandler
            implements RequestHandler<DeleteTopicsRequestData, DeleteTopicsResponseData> {
        private final List<DeleteTopicState> received = new ArrayList<>();

        @Override
        public ApiKeys key() {
            return ApiKeys.DELETE_TOPICS;
        }

        @Override
        public CompletableFuture<DeleteTopicsResponseData> handle(
                RequestContext context, DeleteTopicsRequestData request) {
            received.addAll(request.topics());
            return CompletableFuture.completedFuture(errorResponse(request, Errors.NONE, ""));
        }

        @Override
        public DeleteTopicsResponseData errorResponse(
                DeleteTopicsRequestData request, Errors error, String message) {
            var response = new DeleteTopicsResponseData();
            request.topics()
                    .forEach(topic ->
                            response.responses()
                                    .add(
                                            new DeletableTopicResult()
                                                    .setName(topic.name())
                                                    .setTopicId(topic.topicId())
                                                    .setErrorCode(error.code())));
            return response;
        }
    }

    private static final class CreatingHandler
            implements RequestHandler<CreateTopicsRequestData, CreateTopicsResponseData> {
        @Override
        public ApiKeys key() {
            return ApiKeys.CREATE_TOPICS;
        }

        @Override
        public CompletableFuture<CreateTopicsResponseData> handle(
                RequestContext context, CreateTopicsRequestData request) {
            var response = new CreateTopicsResponseData();
            var configs = List.of(new CreatableTopicConfigs().setName("retention.ms"));
            for (var topic : request.topics()) {
                response.topics()
                        .add(new CreatableTopicResult().setName(topic.name()).setConfigs(configs));
            }
            return CompletableFuture.completedFuture(response);
        }

        @Override
        public CreateTopicsResponseData errorResponse(
                CreateTopicsRequestData request, Errors error, String message) {
            throw new AssertionError("The request was rejected with " + error);
        }
    }

    /// Responds with one partition of a topic that has the zero id.
    private static final class FetchingHandler
            implements RequestHandler<OffsetFetchRequestData, OffsetFetchResponseData> {
        @Override
        public CompletableFuture<OffsetFetchResponseData> handle(
                RequestContext context, OffsetFetchRequestData request) {
            var topic = new OffsetFetchResponseTopics();
            topic.partitions().add(new OffsetFetchResponsePartitions());
            var group = new OffsetFetchResponseGroup().setGroupId("g");
            group.topics().add(topic);
            var response = new OffsetFetchResponseData();
            response.groups().add(group);
            return CompletableFuture.completedFuture(response);
        }

        @Override
        public OffsetFetchResponseData errorResponse(
                OffsetFetchRequestData request, Errors error, String message) {
            throw new AssertionError("The request was rejected with " + error);
        }
    }

    private DeleteTopicsResponseData delete(String allowed, DeleteTopicState... topics) {
        return delete(AclOperation.DELETE, allowed, topics);
    }

    private DeleteTopicsResponseData delete(
            AclOperation operation, String allowed, DeleteTopicState... topics) {
        return authorize(
                operation,
                allowed,
                handler,
                new DeleteTopicsRequestData().setTopics(List.of(topics)));
    }

    private static <Q extends ApiMessage, S extends ApiMessage> S authorize(
            AclOperation operation, String allowed, RequestHandler<Q, S> handler, Q request) {
        var acl = acl(ResourceType.TOPIC, allowed, operation, AclPermissionType.ALLOW);
        return authorize(Acls.EMPTY.plus(acl), handler, request);
    }

    private static AclBinding acl(
            ResourceType type, String name, AclOperation operation, AclPermissionType permission) {
        return new AclBinding(
                new ResourcePattern(type, name, PatternType.LITERAL),
                new AccessControlEntry("User:ANONYMOUS", "*", operation, permission));
    }

    private static <Q extends ApiMessage, S extends ApiMessage> S authorize(
            Acls acls, RequestHandler<Q, S> handler, Q request) {
        return authorize(acls, handler, request, new TestConnection(), DEFAULT_VERSION);
    }

    private static <Q extends ApiMessage, S extends ApiMessage> S authorize(
            Acls acls,
            RequestHandler<Q, S> handler,
            Q request,
            TestConnection connection,
            int version) {
        var requestAuthorizer =
                new BuiltInRequestAuthorizer(
                        new BuiltInAuthorizer(() -> acls, _ -> false, true),
                        new RecentDenials(Clock.system()),
                        ClusterImage::empty,
                        () -> true);
        @SuppressWarnings("unchecked")
        var authorizingHandler =
                (RequestHandler<Q, S>) requestAuthorizer.wrap(List.of(handler)).getFirst();
        return authorizingHandler
                .handle(connection.context(handler.key(), version), request)
                .join();
    }

    private static DeleteTopicState unknownId() {
        return new DeleteTopicState().setName(null).setTopicId(new Uuid(7, 7));
    }

    /// The handler waits for the latest metadata, in which the id may resolve to a topic that the
    /// client is not authorized to delete.
    @Test
    void anUnknownTopicIdDoesNotReachTheHandler() {
        var response = delete("mine", new DeleteTopicState().setName("mine"), unknownId());

        assertThat(handler.received).singleElement().matches(topic -> topic.name().equals("mine"));
        assertThat(response.responses().stream().map(DeletableTopicResult::errorCode))
                .containsExactly(Errors.NONE.code(), Errors.UNKNOWN_TOPIC_ID.code());
    }

    @ParameterizedTest
    @CsvSource({"READ, UNKNOWN_TOPIC_OR_PARTITION", "ALTER_CONFIGS, TOPIC_AUTHORIZATION_FAILED"})
    void onlyAClientThatMayDescribeATopicLearnsThatItDoesNotExist(
            AclOperation allowed, Errors expected) {
        var response = delete(allowed, "missing", new DeleteTopicState().setName("missing"));

        assertThat(handler.received).isEmpty();
        assertThat(response.responses().stream().map(DeletableTopicResult::errorCode))
                .containsExactly(expected.code());
    }

    @Test
    void theZeroIdInAnOffsetFetchIsAnUnknownId() {
        var denial = acl(ResourceType.TOPIC, "*", AclOperation.DESCRIBE, AclPermissionType.DENY);
        var request = new OffsetFetchRequestData();
        request.groups().add(new OffsetFetchRequestGroup().setGroupId("g"));

        var response =
                authorize(
                        Acls.EMPTY.plus(denial),
                        new FetchingHandler(),
                        request,
                        new TestConnection(),
                        10);

        var topic = response.groups().getFirst().topics().getFirst();
        assertThat(topic.partitions().getFirst().errorCode())
                .isEqualTo(Errors.UNKNOWN_TOPIC_ID.code());
    }

    @Test
    void aClientThatIsDeniedDescribeCannotDeleteATopicByName() {
        var acls =
                Acls.EMPTY
                        .plus(
                                acl(
                                        ResourceType.TOPIC,
                                        "*",
                                        AclOperation.ALL,
                                        AclPermissionType.ALLOW))
                        .plus(
                                acl(
                                        ResourceType.TOPIC,
                                        "hidden",
                                        AclOperation.DESCRIBE,
                                        AclPermissionType.DENY));
        var topics =
                List.of(
                        new DeleteTopicState().setName("orders"),
                        new DeleteTopicState().setName("hidden"));

        var response = authorize(acls, handler, new DeleteTopicsRequestData().setTopics(topics));

        assertThat(handler.received).containsExactly(topics.getFirst());
        assertThat(response.responses().find("hidden").errorCode())
                .isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED.code());
    }

    @Test
    void aCreatorWithoutDescribeConfigsGetsAnEmptyListOfConfigs() {
        var request = new CreateTopicsRequestData();
        request.topics().add(new CreatableTopic().setName("orders"));

        var created =
                authorize(AclOperation.CREATE, "orders", new CreatingHandler(), request)
                        .topics()
                        .find("orders");

        assertThat(created.topicConfigErrorCode())
                .isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED.code());
        assertThat(created.configs()).isEmpty();
    }

    @Test
    void aWildcardAclAllowsAnUnknownTopicId() {
        delete("*", unknownId());

        assertThat(handler.received).hasSize(1);
    }

    /// Like the real handler, it does not respond to `acks=0`.
    private record UnacknowledgedWrites(List<String> topics)
            implements RequestHandler<ProduceRequestData, ProduceResponseData> {
        @Override
        public ApiKeys key() {
            return ApiKeys.PRODUCE;
        }

        @Override
        public CompletableFuture<ProduceResponseData> handle(
                RequestContext context, ProduceRequestData request) {
            request.topicData().forEach(topic -> topics.add(topic.name()));
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public ProduceResponseData errorResponse(
                ProduceRequestData request, Errors error, String message) {
            var response = new ProduceResponseData();
            request.topicData()
                    .forEach(topic ->
                            response.responses()
                                    .add(
                                            new ProduceResponseData.TopicProduceResponse()
                                                    .setName(topic.name())));
            return response;
        }
    }

    /// Closing the connection is the only way to tell such a producer of a failure.
    @ParameterizedTest
    @CsvSource({"mine, mine, false", "mine other, mine, true", "other, '', true"})
    void aDeniedWriteWithoutAcksIsDroppedAndClosesTheConnection(
            String sent, String written, boolean closes) {
        var writes = new UnacknowledgedWrites(new ArrayList<>());
        var request = new ProduceRequestData().setAcks((short) 0);
        for (var topic : sent.split(" ", -1)) {
            request.topicData()
                    .add(
                            new ProduceRequestData.TopicProduceData()
                                    .setName(topic)
                                    .setPartitionData(
                                            List.of(
                                                    new ProduceRequestData
                                                            .PartitionProduceData())));
        }
        var denied = acl(ResourceType.TOPIC, "other", AclOperation.WRITE, AclPermissionType.DENY);
        var connection = new TestConnection();

        var response =
                authorize(Acls.EMPTY.plus(denied), writes, request, connection, DEFAULT_VERSION);

        assertThat(response).isNull();
        assertThat(String.join(" ", writes.topics())).isEqualTo(written);
        assertThat(connection.isClosed()).isEqualTo(closes);
    }
}
