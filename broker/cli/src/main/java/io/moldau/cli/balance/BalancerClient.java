package io.moldau.cli.balance;

import io.moldau.cli.common.CliException;
import io.moldau.cli.common.ClientOptions;
import io.moldau.cli.common.EnvelopeClient;
import io.moldau.metadata.BalancerCommand;
import io.moldau.metadata.balancer.BalancerStatus;
import io.moldau.metadata.balancer.command.BalancerCodec;
import io.moldau.metadata.balancer.command.BalancerStatusCodec;
import io.moldau.proto.balancer.BalancerRequest;
import io.moldau.proto.balancer.BalancerResponse;
import io.moldau.proto.balancer.DescribeImpairmentsRequest;
import io.moldau.proto.balancer.DescribeRequest;
import io.moldau.proto.balancer.ImpairmentDescription;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Sends balancer requests to any node. All of them may be repeated.
public final class BalancerClient implements AutoCloseable {
    private static final int REQUEST_TIMEOUT_MS = 15_000;

    private final EnvelopeClient client;

    public BalancerClient(ClientOptions options) {
        this(options.properties(Map.of("request.timeout.ms", REQUEST_TIMEOUT_MS)));
    }

    /// @param settings the settings of a Kafka client
    public BalancerClient(Map<?, ?> settings) {
        client = new EnvelopeClient(settings);
    }

    /// Returns empty if the cluster has no balancer: it is Kafka, or below the minimum feature
    /// level.
    public Optional<BalancerStatus> findStatus() throws InterruptedException {
        return describe(false);
    }

    /// Returns the descriptions of the impaired nodes, or none if the cluster has no such state.
    public List<ImpairmentDescription> impairments() throws InterruptedException {
        var request =
                BalancerRequest.newBuilder()
                        .setDescribeImpairments(DescribeImpairmentsRequest.getDefaultInstance());
        return send(request.build()).map(BalancerResponse::getImpairmentsList).orElse(List.of());
    }

    /// Returns the blocked moves, or none if the controller does not respond to one request.
    public List<BalancerStatus.Blocked> blockedMoves() {
        var request =
                BalancerRequest.newBuilder().setDescribe(DescribeRequest.getDefaultInstance());
        try {
            return sendOnce(request.build())
                    .filter(response -> response.getError().isEmpty())
                    .map(response -> BalancerStatusCodec.decode(response.getStatus()).blocked())
                    .orElse(List.of());
        } catch (IOException unavailable) {
            return List.of();
        }
    }

    BalancerStatus status(boolean preview) throws InterruptedException {
        return describe(preview).orElseThrow(BalancerClient::unavailable);
    }

    public void submit(BalancerCommand command) throws InterruptedException {
        var request = BalancerRequest.newBuilder().setChange(BalancerCodec.encode(command));
        if (send(request.build()).isEmpty()) {
            throw unavailable();
        }
    }

    public static CliException unavailable() {
        return CliException.failure(BalancerStatus.UNAVAILABLE.detail());
    }

    private Optional<BalancerStatus> describe(boolean preview) throws InterruptedException {
        var describe = DescribeRequest.newBuilder().setPreview(preview);
        return send(BalancerRequest.newBuilder().setDescribe(describe).build())
                .map(response -> BalancerStatusCodec.decode(response.getStatus()))
                .filter(status -> status.state() != BalancerStatus.State.UNAVAILABLE);
    }

    private Optional<BalancerResponse> send(BalancerRequest request) throws InterruptedException {
        var response =
                EnvelopeClient.retry(
                        () -> sendOnce(request),
                        result ->
                                result.isPresent()
                                        && !result.get().getError().isEmpty()
                                        && result.get().getRetriable());
        if (response.isPresent() && !response.get().getError().isEmpty()) {
            throw CliException.failure(response.get().getError());
        }
        return response;
    }

    private Optional<BalancerResponse> sendOnce(BalancerRequest request) throws IOException {
        var broker = client.cluster().anyBroker();
        return client.isMoldau(broker)
                ? Optional.of(client.send(broker, request, BalancerResponse.parser()))
                : Optional.empty();
    }

    @Override
    public void close() {
        client.close();
    }
}
