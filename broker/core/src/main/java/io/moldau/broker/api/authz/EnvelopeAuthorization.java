package io.moldau.broker.api.authz;

import static org.apache.kafka.common.acl.AclOperation.ALTER;
import static org.apache.kafka.common.acl.AclOperation.CREATE;
import static org.apache.kafka.common.acl.AclOperation.DELETE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.READ;

import io.moldau.broker.acl.Resource;
import io.moldau.broker.api.EnvelopePayload;
import io.moldau.metadata.TopicImage;
import io.moldau.metadata.link.Links;
import io.moldau.metadata.link.Pairs;
import io.moldau.proto.backup.BackupCall;
import io.moldau.proto.backup.TopicRestore;
import io.moldau.proto.link.FailbackRequest;
import io.moldau.proto.link.LinkRequest;
import io.moldau.proto.link.LinkedTopic;
import io.moldau.proto.link.PeerRequest;
import io.moldau.proto.link.PromoteRequest;
import io.moldau.proto.link.Subject;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.NullMarked;

/// An Envelope requires the permission of its [EnvelopePayload] on the cluster. A payload that
/// copies, reveals or deletes the records of a topic also requires what a client would need to do
/// that itself.
@NullMarked
final class EnvelopeAuthorization {
    private EnvelopeAuthorization() {}

    static AuthorizationCheck<EnvelopeRequestData, EnvelopeResponseData> check() {
        return (context, request, next) -> {
            var client = context.client();
            var audited = context.auditedAs(client.connection().auditor().nameOf(client, request));
            return rejection(audited, EnvelopePayload.of(request))
                    .map(CompletableFuture::completedFuture)
                    .orElseGet(() -> next.apply(request));
        };
    }

    private static Optional<EnvelopeResponseData> rejection(
            AuthorizationContext<?, ?> context, EnvelopePayload payload) {
        var operation = payload.operation();
        if (operation != null && !context.authorize(operation, Resource.CLUSTER)) {
            return Optional.of(response(Errors.CLUSTER_AUTHORIZATION_FAILED, ""));
        }
        return switch (payload.request()) {
            case BackupCall call when call.hasRestore() ->
                    missingPermission(context, call.getRestore())
                            .map(missing -> response(Errors.TOPIC_AUTHORIZATION_FAILED, missing));
            case LinkRequest link
                    when (needsAlter(link.getPeer()) || changesPair(context, link))
                            && !context.authorize(ALTER, Resource.CLUSTER) ->
                    Optional.of(response(Errors.CLUSTER_AUTHORIZATION_FAILED, ""));
            case LinkRequest link when !allows(context, link) ->
                    Optional.of(response(Errors.TOPIC_AUTHORIZATION_FAILED, ""));
            case null, default -> Optional.empty();
        };
    }

    /// Only a client that may set every password may join a pair, read the users' SCRAM keys, take
    /// the primary's role, add schemas, or drop saved records. A switchover can always be rolled
    /// back.
    private static boolean needsAlter(PeerRequest request) {
        return request.hasJoin()
                || request.hasInspectState()
                || (request.hasHandover() && !request.getHandover().hasCancel())
                || request.getSchemas().hasKeep()
                || request.hasDropSaved()
                || request.getReadState().getWithKeys();
    }

    /// The state that a sender claims can fence this cluster, promote it or stop its copy. Without
    /// such a request, the nodes still learn the other cluster's state, because they ask it.
    private static boolean changesPair(AuthorizationContext<?, ?> context, LinkRequest request) {
        var link = context.image().links().pairLink();
        if (link == null || !request.hasPeer()) {
            return false;
        }
        var claimed = request.getPeer().getState();
        return Pairs.isNewerThanKnown(link.getPair(), claimed)
                || Pairs.isFencedBy(link.getPair().getOwn(), claimed);
    }

    /// An Envelope has no error message, so its data names the missing permission.
    private static EnvelopeResponseData response(Errors error, String missing) {
        return new EnvelopeResponseData()
                .setErrorCode(error.code())
                .setResponseData(
                        missing.isEmpty()
                                ? null
                                : ByteBuffer.wrap(missing.getBytes(StandardCharsets.UTF_8)));
    }

    private static Optional<String> missingPermission(
            AuthorizationContext<?, ?> context, TopicRestore restore) {
        if (!context.authorize(READ, Resource.topic(restore.getTopic()))) {
            return Optional.of("Read on the topic " + restore.getTopic());
        }
        var name = restore.getNewName().isEmpty() ? restore.getTopic() : restore.getNewName();
        return context.authorizeSilently(CREATE, Resource.CLUSTER)
                        || context.authorize(CREATE, Resource.topic(name))
                ? Optional.empty()
                : Optional.of("Create on the new topic %s or on the cluster".formatted(name));
    }

    /// The client chooses the source, so whatever a link sends there or compares with it is read by
    /// the client.
    private static boolean allows(AuthorizationContext<?, ?> context, LinkRequest request) {
        return switch (request.getKindCase()) {
            case VERIFY -> context.authorize(READ, Resource.topic(request.getVerify().getTopic()));
            case REVERSE ->
                    request.getReverse().getFinish()
                            || context.authorizeTopics(
                                    READ,
                                    topics(
                                            context,
                                            request,
                                            topic ->
                                                    topic.getState()
                                                            == LinkedTopic.State.PROMOTED));
            case ALTER ->
                    request.getAlter().getConnection().getBootstrapServers().isEmpty()
                            || context.authorizeTopics(
                                    READ, topics(context, request, Links::isReversed));
            case DELETE ->
                    !request.getDelete().getDeleteTopics()
                            || context.authorizeTopics(
                                    DELETE,
                                    topics(
                                            context,
                                            request,
                                            topic ->
                                                    Links.isCopy(topic)
                                                            || topic.getState()
                                                                    == LinkedTopic.State.RETURNED));
            case PROMOTE ->
                    !mayTruncate(context, request.getPromote())
                            || context.authorizeTopics(
                                    DELETE, topics(context, request, Links::isCopy));
            case FAILBACK ->
                    context.authorizeTopics(
                            request.getFailback().getAction() == FailbackRequest.Action.BEGIN
                                    ? DELETE
                                    : DESCRIBE,
                            context.image().topics().stream()
                                    .map(TopicImage::name)
                                    .filter(name -> !Topic.isInternal(name))
                                    .toList());
            case DESCRIBE, CREATE, PEER, SWITCHOVER, COMPARE, SAVE_COMPARISON, KIND_NOT_SET -> true;
        };
    }

    /// A standby returns to its last cut, unless it is told to keep all records.
    private static boolean mayTruncate(AuthorizationContext<?, ?> context, PromoteRequest request) {
        return request.getForce()
                && context.image().links().pairLink() != null
                && !request.getAcceptedList().contains(Subject.TRANSACTIONS);
    }

    private static List<String> topics(
            AuthorizationContext<?, ?> context,
            LinkRequest request,
            Predicate<LinkedTopic> condition) {
        return context.image().links().topicsOf(request.getLink()).stream()
                .filter(condition)
                .map(LinkedTopic::getName)
                .toList();
    }
}
