package io.moldau.broker.admin.resource;

import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.model.OffsetTarget;
import io.moldau.broker.admin.model.TopicModel.Trim;
import io.moldau.broker.admin.model.TopicModel.TrimRequest;
import io.moldau.broker.admin.operation.ClusterRequests;
import io.moldau.broker.admin.operation.TrimPlan;
import io.moldau.broker.admin.operation.UnsafeTrimException;
import io.moldau.broker.admin.records.CallerCluster;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.env.Clock;
import java.util.List;
import java.util.function.Supplier;
import org.apache.kafka.common.config.ConfigResource;

/// Serves the previews and executions of a [TrimPlan].
record TopicTrimmer(Supplier<BrokerConfig> settings, Clock clock) {
    Trim trim(ApiCall call, TrimRequest request) {
        var cluster = new CallerCluster(call, clock);
        var plan =
                request.previewed().isEmpty()
                        ? plan(cluster, request)
                        : TrimPlan.fromPreview(request.topic(), request.previewed());
        if (!plan.offline().isEmpty()) {
            throw ClusterRequests.noLeader(plan.offline().first());
        }
        if (request.execute()) {
            var failures = plan.execute(cluster);
            if (!failures.isEmpty()) {
                var failure = failures.firstEntry().getValue();
                int changes = plan.changes().size();
                throw new ApiException(
                        failure.status(),
                        failure.error().code(),
                        "%s of %s partitions have confirmed the deletion. %s"
                                .formatted(
                                        changes - failures.size(), changes, failure.getMessage()));
            }
        }
        return new Trim(request.execute(), plan.partitions());
    }

    private TrimPlan plan(CallerCluster cluster, TrimRequest request) {
        var overrides =
                cluster.call()
                        .image()
                        .configs(new ConfigResource(ConfigResource.Type.TOPIC, request.topic()));
        try {
            return TrimPlan.create(
                    cluster,
                    request.topic(),
                    request.partition() == null ? List.of() : List.of(request.partition()),
                    targetOf(request),
                    settings.get().topicValue(TopicConfigResource.CLEANUP_POLICY, overrides));
        } catch (UnsafeTrimException unsafe) {
            throw ApiException.invalid(
                    unsafe.getMessage()
                            + switch (unsafe.reason()) {
                                case TIME_IN_FUTURE -> " Select an earlier time, or all records.";
                                case OFFSET_FOR_ALL_PARTITIONS ->
                                        " Select one partition, or a time.";
                                case OFFSET_AFTER_END -> "";
                            });
        }
    }

    private static OffsetTarget targetOf(TrimRequest request) {
        return switch (request.before()) {
            case END -> new OffsetTarget.Latest();
            case TIME ->
                    new OffsetTarget.Since(
                            ApiException.required(request.timestampMs(), "timestampMs"));
            case OFFSET -> {
                if (ApiException.required(request.offset(), "offset") < 0) {
                    throw ApiException.invalid("'offset' must not be negative.");
                }
                yield new OffsetTarget.At(request.offset());
            }
        };
    }
}
