package io.moldau.broker.api.streams;

import com.google.protobuf.ByteString;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.group.StreamsGroupCoordinator;
import io.moldau.metadata.Outcome;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateResponseData;
import org.apache.kafka.common.protocol.Errors;

/// `StreamsGroupTopologyDescriptionUpdate`, API key 93, version 0 (KIP-1331).
///
/// The description is stored with the group, so no plug-in is needed.
record TopologyDescriptionUpdateHandler(
        StreamsGroupCoordinator groups, StreamsProtocolGate gate, TopologyAdmission admission)
        implements RequestHandler<
                StreamsGroupTopologyDescriptionUpdateRequestData,
                StreamsGroupTopologyDescriptionUpdateResponseData> {
    private static final int SIZE_BYTES_MAX = 1 << 20;

    @Override
    public CompletableFuture<StreamsGroupTopologyDescriptionUpdateResponseData> handle(
            RequestContext context, StreamsGroupTopologyDescriptionUpdateRequestData request) {
        var rejection =
                gate.rejection()
                        .or(() ->
                                validate(request)
                                        .map(message ->
                                                new Outcome.Rejected(
                                                        Errors.INVALID_REQUEST, message)));
        if (rejection.isPresent()) {
            return reject(request, rejection.get().error(), rejection.get().message());
        }
        var description = TopologyDescriptions.encode(request.topologyDescription());
        var sizeProblem = sizeProblem(request.groupId(), description);
        if (sizeProblem.isPresent()) {
            return reject(
                    request,
                    Errors.STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED,
                    sizeProblem.get() + " The application is not affected.");
        }
        return groups.updateDescription(
                        request.groupId(), request.memberId(), request.topologyEpoch(), description)
                .thenApply(error -> errorResponse(request, error, messageOf(error, request)));
    }

    private Optional<String> sizeProblem(String groupId, ByteString description) {
        return description.size() > SIZE_BYTES_MAX
                ? Optional.of(
                        "The topology description has %s bytes, more than the limit of %s."
                                .formatted(description.size(), SIZE_BYTES_MAX))
                : admission
                        .descriptionRejection(groupId, description)
                        .map(Outcome.Rejected::message);
    }

    private static Optional<String> validate(
            StreamsGroupTopologyDescriptionUpdateRequestData request) {
        return request.groupId().isBlank() || request.memberId().isBlank()
                ? Optional.of("The group id and member id must not be empty.")
                : TopologyDescriptions.problem(request.topologyDescription());
    }

    private static String messageOf(
            Errors error, StreamsGroupTopologyDescriptionUpdateRequestData request) {
        return switch (error) {
            case NONE -> "";
            case INVALID_REQUEST ->
                    "The group's topology does not have epoch %s."
                            .formatted(request.topologyEpoch());
            case GROUP_ID_NOT_FOUND -> "There is no streams group %s.".formatted(request.groupId());
            default -> error.message();
        };
    }

    @Override
    public StreamsGroupTopologyDescriptionUpdateResponseData errorResponse(
            StreamsGroupTopologyDescriptionUpdateRequestData request,
            Errors error,
            String message) {
        return new StreamsGroupTopologyDescriptionUpdateResponseData()
                .setErrorCode(error.code())
                .setErrorMessage(message.isEmpty() ? null : message);
    }
}
