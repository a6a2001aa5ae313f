package io.moldau.broker.guard;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.access.Authorizer;
import io.moldau.broker.access.Denials;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.api.TestConnection;
import io.moldau.env.Clock;
import io.moldau.metadata.AccessRules;
import io.moldau.metadata.ClusterImage;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;

/// Authorizes DeleteTopics with a handler that records the topics that it receives.
class AccessGuardTest {
    private final Deletion handler = new Deletion();

    private static final class Deletion
            implements RequestHandler<DeleteTopicsRequestData, DeleteTopicsResponseData> {
        private final List<DeleteTopicState> seen = new ArrayList<>();

        @Override
        public ApiKeys key() {
            return ApiKeys.DELETE_TOPICS;
        }

        @Override
        public CompletableFuture<DeleteTopicsResponseData> handle(
                RequestContext context, DeleteTopicsRequestData request) {
            seen.addAll(request.topics());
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

    private DeleteTopicsResponseData delete(String allowed, DeleteTopicState... topics) {
        var rule =
                new AclBinding(
                        new ResourcePattern(ResourceType.TOPIC, allowed, PatternType.LITERAL),
                        new AccessControlEntry(
                                "User:ANONYMOUS",
                                "*",
                                AclOperation.DELETE,
                                AclPermissionType.ALLOW));
        var rules = AccessRules.EMPTY.plus(rule);
        var guard =
                new AccessGuard(
                        new Authorizer(() -> rules, _ -> false, true),
                        new Denials(Clock.system()),
                        ClusterImage::empty,
                        () -> true);
        @SuppressWarnings("unchecked")
        var guarded =
                (RequestHandler<DeleteTopicsRequestData, DeleteTopicsResponseData>)
                        guard.inFrontOf(List.of(handler)).getFirst();
        return guarded.handle(
                        new TestConnection().context(ApiKeys.DELETE_TOPICS, 6),
                        new DeleteTopicsRequestData().setTopics(List.of(topics)))
                .join();
    }

    private static DeleteTopicState unknownId() {
        return new DeleteTopicState().setName(null).setTopicId(new Uuid(7, 7));
    }

    /// The handler waits for the latest metadata, in which the id may resolve to a topic that the
    /// client is not authorized to delete.
    @Test
    void anIdThatIsNotKnownHereDoesNotReachTheHandler() {
        var answer = delete("mine", new DeleteTopicState().setName("mine"), unknownId());

        assertThat(handler.seen).singleElement().matches(topic -> topic.name().equals("mine"));
        assertThat(answer.responses().stream().map(DeletableTopicResult::errorCode))
                .containsExactly(Errors.NONE.code(), Errors.UNKNOWN_TOPIC_ID.code());
    }

    @Test
    void whoMayDoItToEveryTopicMayDoItToAnyId() {
        delete("*", unknownId());

        assertThat(handler.seen).hasSize(1);
    }
}
