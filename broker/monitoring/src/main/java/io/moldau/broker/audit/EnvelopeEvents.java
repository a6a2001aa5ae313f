package io.moldau.broker.audit;

import com.google.protobuf.InvalidProtocolBufferException;
import io.moldau.broker.api.EnvelopePayload;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestFailure;
import io.moldau.broker.audit.RequestDescriber.Pending;
import io.moldau.metadata.ClusterImage;
import io.moldau.proto.admin.PageRequest;
import io.moldau.proto.backup.BackupCall;
import io.moldau.proto.backup.BackupReply;
import io.moldau.proto.backup.ExpiredRecords;
import io.moldau.proto.backup.TopicRestore;
import io.moldau.proto.balancer.BalancerChange;
import io.moldau.proto.balancer.BalancerRequest;
import io.moldau.proto.balancer.BalancerResponse;
import io.moldau.proto.link.FailbackRequest;
import io.moldau.proto.link.LinkRequest;
import io.moldau.proto.link.LinkResponse;
import io.moldau.proto.link.LinkSettings;
import io.moldau.proto.link.LostSchemas;
import io.moldau.proto.link.PeerRequest;
import io.moldau.proto.link.ReadStateResponse;
import io.moldau.proto.tiering.StoreCall;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Describes the requests for the balancer, links and backups. No `switch` over their kinds has a
/// `default`, so a new kind does not compile until it is listed.
record EnvelopeEvents(Supplier<ClusterImage> image)
        implements RequestDescriber<EnvelopeRequestData, EnvelopeResponseData> {
    /// The types that [#begin] has a case for.
    static final Set<Class<?>> PAYLOAD_TYPES =
            Set.of(BackupCall.class, BalancerRequest.class, LinkRequest.class, PageRequest.class);

    private interface ResultReader<T> {
        T read(ByteBuffer response) throws InvalidProtocolBufferException;
    }

    @Override
    public @Nullable Pending<EnvelopeResponseData> begin(
            RequestContext context, EnvelopeRequestData envelope) {
        return switch (EnvelopePayload.of(envelope).request()) {
            case BalancerRequest request ->
                    switch (request.getKindCase()) {
                        case CHANGE -> describe(request.getChange());
                        case DESCRIBE, DESCRIBE_IMPAIRMENTS, KIND_NOT_SET -> null;
                    };
            case LinkRequest request -> describe(request);
            case BackupCall call -> describe(call);
            case null, default -> null; // A malformed payload, or a read of a page.
        };
    }

    private @Nullable Pending<EnvelopeResponseData> describe(BalancerChange change) {
        return switch (change.getKindCase()) {
            case SET_PAUSED ->
                    balancer(
                            change.getSetPaused() ? "PauseBalancer" : "ResumeBalancer",
                            event -> event.resource("CLUSTER", null));
            case START_DRAIN -> {
                var drain = change.getStartDrain();
                yield balancer(
                        "DrainNode",
                        event ->
                                event.resource("NODE", drain.getNodeId())
                                        .with("replacement", drain.getReplacement())
                                        .with("force", drain.getForce())
                                        .with("acceptDataLoss", drain.getAcceptDataLoss()));
            }
            case CANCEL_DRAIN ->
                    balancer(
                            "CancelDrain",
                            event -> event.resource("NODE", change.getCancelDrain()));
            case PIN ->
                    balancer(
                            "PinPartitions",
                            event ->
                                    topic(event, change.getPin().getTopicId())
                                            .with(
                                                    "partitionIds",
                                                    change.getPin().getPartitionsList()));
            case UNPIN ->
                    balancer(
                            "UnpinPartitions",
                            event ->
                                    topic(event, change.getUnpin().getTopicId())
                                            .with(
                                                    "partitionIds",
                                                    change.getUnpin().getPartitionsList()));
            case SET_REPLICATION_FACTOR -> {
                var target = change.getSetReplicationFactor();
                yield balancer(
                        "SetReplicationFactor",
                        event ->
                                topic(event, target.getTopicId())
                                        .with("replicationFactor", target.getReplicationFactor()));
            }
            case MOVE_REPLICAS, KIND_NOT_SET -> null; // Always rejected.
        };
    }

    private static @Nullable Pending<EnvelopeResponseData> describe(LinkRequest request) {
        var name = request.getLink();
        return switch (request.getKindCase()) {
            case CREATE -> {
                var settings = request.getCreate().getSettings();
                yield link(
                        "CreateLink",
                        name,
                        event ->
                                source(event, settings)
                                        .with(
                                                "standby",
                                                request.getCreate().hasStandby()
                                                        ? addressIn(
                                                                event,
                                                                request.getCreate()
                                                                        .getStandby()
                                                                        .getBootstrapServers())
                                                        : null)
                                        .with("topics", settings.getTopics())
                                        .with("throttleBytes", settings.getThrottleBytes())
                                        .with("skipAcls", settings.getSkipAcls())
                                        .with("skipQuotas", settings.getSkipQuotas())
                                        .with("skipOffsets", settings.getSkipOffsets())
                                        .with(
                                                "allowWeakerProtection",
                                                request.getCreate().getAllowsWeakerProtection()
                                                        ? true
                                                        : null)
                                        .validateOnly(request.getCreate().getDryRun()));
            }
            case ALTER -> {
                var alter = request.getAlter();
                yield link(
                        "AlterLink",
                        name,
                        event ->
                                source(event, alter.getConnection())
                                        .with("paused", alter.getPaused())
                                        .with(
                                                "throttleBytes",
                                                alter.hasThrottleBytes()
                                                        ? alter.getThrottleBytes()
                                                        : null)
                                        .with(
                                                "replaceClientConfig",
                                                alter.getReplaceClientConfig()));
            }
            case DELETE ->
                    link(
                            "DeleteLink",
                            name,
                            event ->
                                    event.with(
                                            "deleteTopics", request.getDelete().getDeleteTopics()));
            case PROMOTE -> {
                var promote = request.getPromote();
                yield link(
                        "PromoteLink",
                        name,
                        event ->
                                event.with("topics", promote.getTopics())
                                        .with("force", promote.getForce())
                                        .with(
                                                "fenceSource",
                                                !promote.getForce()
                                                        && !promote.getLeaveSourceOpen())
                                        .with("idleMs", promote.getIdleMs())
                                        .with("timeoutMs", promote.getTimeoutMs())
                                        .with("accepted", promote.getAcceptedList())
                                        .with("acceptedNames", promote.getAcceptedNamesList()));
            }
            case REVERSE -> {
                var reverse = request.getReverse();
                yield link(
                        "ReverseLink",
                        name,
                        event ->
                                event.with("topics", reverse.getTopics())
                                        .with("finish", reverse.getFinish())
                                        .with("timeoutMs", reverse.getTimeoutMs())
                                        .with("accepted", reverse.getAcceptedList())
                                        .with("acceptedNames", reverse.getAcceptedNamesList()));
            }
            case SWITCHOVER -> {
                var switchover = request.getSwitchover();
                yield link(
                        "SwitchOverLink",
                        name,
                        event ->
                                event.with("timeoutMs", switchover.getTimeoutMs())
                                        .with("accepted", switchover.getAcceptedList())
                                        .with("acceptedNames", switchover.getAcceptedNamesList()));
            }
            case SAVE_COMPARISON -> link("SaveLinkComparison", name, event -> event);
            case FAILBACK -> {
                var action = request.getFailback().getAction();
                yield action == FailbackRequest.Action.DESCRIBE
                        ? null
                        : link(
                                "FailbackLink",
                                name,
                                event ->
                                        event.validateOnly(
                                                action == FailbackRequest.Action.DRY_RUN));
            }
            case PEER -> describe(name, request.getPeer());
            case DESCRIBE, VERIFY, COMPARE, KIND_NOT_SET -> null;
        };
    }

    private static @Nullable Pending<EnvelopeResponseData> describe(String name, LostSchemas lost) {
        var ids = lost.getEntriesList().stream().map(each -> each.getSchema().getId()).toList();
        return ids.isEmpty()
                ? null
                : link("KeepLostSchemas", name, event -> event.with("ids", ids));
    }

    private static @Nullable Pending<EnvelopeResponseData> describe(
            String name, PeerRequest request) {
        return switch (request.getKindCase()) {
            case SCHEMAS -> describe(name, request.getSchemas().getKeep());
            case JOIN ->
                    link(
                            "AddStandby",
                            name,
                            event ->
                                    event.with("clusterId", request.getClusterId())
                                            .with(
                                                    "standby",
                                                    addressIn(
                                                            event,
                                                            request.getJoin()
                                                                    .getBootstrapServers()))
                                            .with(
                                                    "throttleBytes",
                                                    request.getJoin().getThrottleBytes())
                                            .with(
                                                    "allowWeakerProtection",
                                                    request.getJoin().getAllowsWeakerProtection()
                                                            ? true
                                                            : null)
                                            .validateOnly(request.getJoin().getDryRun()));
            case HANDOVER ->
                    request.getHandover().hasHandOver()
                            ? link(
                                    "HandOverToStandby",
                                    name,
                                    event -> event.with("clusterId", request.getClusterId()))
                            : null;
            case CUT -> null;
            case READ_STATE ->
                    request.getReadState().getWithKeys() ? sentKeys(name, request) : null;
            case INSPECT_STATE -> null;
            case LIST_ORIGINS, PROBE, DROP_SAVED, KIND_NOT_SET -> null;
        };
    }

    /// A standby asks every few seconds, so a response without keys has no event.
    private static Pending<EnvelopeResponseData> sentKeys(String name, PeerRequest request) {
        var sent =
                link(
                        "SendScramKeys",
                        name,
                        event -> event.with("clusterId", request.getClusterId()));
        return new Pending<>(
                sent.request(),
                response ->
                        response.errorCode() != Errors.NONE.code() || hasKeys(response)
                                ? sent.events().apply(response)
                                : List.of());
    }

    private static boolean hasKeys(EnvelopeResponseData response) {
        return read(response, LinkResponse::parseFrom)
                .getPeer()
                .getCopiedState()
                .getPartsList()
                .stream()
                .anyMatch(ReadStateResponse.Part::getHasKeys);
    }

    private static @Nullable Pending<EnvelopeResponseData> describe(BackupCall call) {
        return switch (call.getKindCase()) {
            case CREATE ->
                    backup(
                            "CreateBackup",
                            event ->
                                    event.resource("BACKUP", null)
                                            .with("topics", call.getCreate().getTopicsList())
                                            .with("full", call.getCreate().getFull()));
            case CANCEL ->
                    backup(
                            "CancelBackup",
                            event ->
                                    event.resource("BACKUP", null)
                                            .with("kind", call.getCancel().name()));
            case DELETE ->
                    backup("DeleteBackup", event -> event.resource("BACKUP", call.getDelete()));
            case RESTORE -> restore(call.getRestore());
            case STORE -> describe(call.getStore());
            case LIST_AFTER, DESCRIBE, FIND_MANIFEST, KIND_NOT_SET -> null;
        };
    }

    /// The response names the backup that was chosen. [RestoreNotices] has the outcome.
    private static Pending<EnvelopeResponseData> restore(TopicRestore request) {
        var restore = backup("RestoreTopicFromBackup", event -> restore(event, request));
        return new Pending<>(
                restore.request(),
                response -> {
                    var events = restore.events().apply(response);
                    if (response.errorCode() == Errors.NONE.code()) {
                        var reply = read(response, BackupReply::parseFrom);
                        if (reply.hasRestore()) {
                            var planned = reply.getRestore();
                            events.getFirst()
                                    .with("backup", planned.getSource().getBackupId())
                                    .with("sourceCluster", planned.getSource().getClusterId())
                                    .with(
                                            "restoreId",
                                            request.getDryRun()
                                                    ? null
                                                    : Long.toString(planned.getId()));
                        }
                    }
                    return events;
                });
    }

    /// A URL that was not accepted may have a password.
    private static AuditEvent restore(AuditEvent event, TopicRestore restore) {
        boolean showsUrl = event.result() == AuditResult.SUCCESS && !restore.getUrl().isEmpty();
        var configs = new RedactedConfigs(ConfigResource.Type.TOPIC, event.result());
        new TreeMap<>(restore.getConfigsMap())
                .forEach((name, value) -> configs.add(name, OpType.SET, value));
        return (restore.getConfigsCount() > 0 ? configs.addTo(event) : event)
                .resource(
                        "TOPIC",
                        restore.getNewName().isEmpty() ? restore.getTopic() : restore.getNewName())
                .with("sourceTopic", restore.getTopic())
                .with("allowWeakerProtection", restore.getAllowsWeakerProtection() ? true : null)
                .with("backup", restore.getBackupId().isEmpty() ? null : restore.getBackupId())
                .with("source", showsUrl ? restore.getUrl() : null)
                .with(
                        "sourceCluster",
                        restore.getSourceClusterId().isEmpty()
                                ? null
                                : restore.getSourceClusterId())
                .with("untilMs", restore.getUntilMs() > 0 ? restore.getUntilMs() : null)
                .with(
                        "replicationFactor",
                        restore.getReplicationFactor() > 0 ? restore.getReplicationFactor() : null)
                .with(
                        "skippedRanges",
                        restore.getSkippedRangesCount() > 0 ? restore.getSkippedRangesList() : null)
                .with(
                        "expired",
                        restore.getExpired() == ExpiredRecords.EXPIRED_REJECT
                                ? null
                                : restore.getExpired().name())
                .with("skipTieredCheck", restore.getSkipsTieredCheck() ? true : null)
                .with("skipSchemas", restore.getSkipsSchemas() ? true : null)
                .validateOnly(restore.getDryRun());
    }

    private static @Nullable Pending<EnvelopeResponseData> describe(StoreCall call) {
        return switch (call.getKindCase()) {
            case TAKE_OVER ->
                    backup(
                            "TakeOverStore",
                            event ->
                                    event.resource("STORE", null)
                                            .with("acceptLoss", call.getTakeOver().getAcceptLoss())
                                            .validateOnly(call.getTakeOver().getDryRun()));
            case MOVE ->
                    backup(
                            call.getMove() ? "MoveStore" : "CancelStoreMove",
                            event -> event.resource("STORE", null));
            case DELETE_STRAYS ->
                    backup(
                            "DeleteStrayObjects",
                            event ->
                                    event.resource("STORE", null)
                                            .with("topicId", call.getDeleteStrays()));
            case DESCRIBE, LIST_STRAYS, KIND_NOT_SET -> null;
        };
    }

    private static Pending<EnvelopeResponseData> backup(
            String request, UnaryOperator<AuditEvent> details) {
        return pending(
                request, details, bytes -> result(BackupReply.parseFrom(bytes).getError(), false));
    }

    private AuditEvent topic(AuditEvent event, String id) {
        String name;
        try {
            name = image.get().topicName(Uuid.fromString(id));
        } catch (IllegalArgumentException _) {
            name = null;
        }
        return event.resource("TOPIC", name).with("topicId", id);
    }

    /// An address that was not accepted may be a URL with a password.
    private static AuditEvent source(AuditEvent event, LinkSettings settings) {
        return event.with("source", addressIn(event, settings.getBootstrapServers()));
    }

    private static @Nullable String addressIn(AuditEvent event, String servers) {
        return event.result() == AuditResult.SUCCESS && !servers.isEmpty() ? servers : null;
    }

    private static Pending<EnvelopeResponseData> balancer(
            String request, UnaryOperator<AuditEvent> details) {
        return pending(
                request,
                details,
                bytes -> {
                    var response = BalancerResponse.parseFrom(bytes);
                    return result(response.getError(), response.getRetriable());
                });
    }

    private static Pending<EnvelopeResponseData> link(
            String request, String name, UnaryOperator<AuditEvent> details) {
        return pending(
                request,
                event -> details.apply(event.resource("LINK", name)),
                bytes -> {
                    var response = LinkResponse.parseFrom(bytes);
                    return result(response.getError(), response.getRetriable());
                });
    }

    /// These responses have a message but no error code.
    private static AuditResult result(String error, boolean isRetriable) {
        if (error.isEmpty()) {
            return AuditResult.SUCCESS;
        }
        return isRetriable || error.contains(RequestFailure.UNKNOWN_OUTCOME)
                ? AuditResult.UNKNOWN
                : AuditResult.FAILED;
    }

    private static Pending<EnvelopeResponseData> pending(
            String request, UnaryOperator<AuditEvent> details, ResultReader<AuditResult> reader) {
        return new Pending<>(
                request, response -> List.of(details.apply(eventOf(response, reader))));
    }

    private static AuditEvent eventOf(
            EnvelopeResponseData response, ResultReader<AuditResult> reader) {
        if (response.errorCode() != Errors.NONE.code()) {
            return AuditEvent.of("CLUSTER", null, response.errorCode());
        }
        return new AuditEvent(read(response, reader));
    }

    private static <T> T read(EnvelopeResponseData response, ResultReader<T> reader) {
        try {
            return reader.read(response.responseData().duplicate());
        } catch (InvalidProtocolBufferException impossible) {
            throw new IllegalStateException("this node encoded the response", impossible);
        }
    }
}
