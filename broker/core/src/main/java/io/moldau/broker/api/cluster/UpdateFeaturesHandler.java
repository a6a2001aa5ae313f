package io.moldau.broker.api.cluster;

import static io.moldau.broker.api.cluster.ClusterFeatures.MOLDAU_VERSION;

import io.moldau.broker.api.MetadataAccess;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.machine.MetadataMachine;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.admin.FeatureUpdate.UpgradeType;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData.FeatureUpdateKey;
import org.apache.kafka.common.message.UpdateFeaturesResponseData;
import org.apache.kafka.common.protocol.Errors;

/// `UpdateFeatures`, API key 57, versions 0–2.
///
/// Finalizes an upgrade by raising the cluster's feature level (KIP-584). This is irreversible, so
/// every downgrade is rejected, including a downgrade request for a higher level.
///
/// - v1: the upgrade type and `validateOnly` (KIP-778)
/// - v2: a single result for the whole request (KIP-1022)
public record UpdateFeaturesHandler(MetadataAccess metadata)
        implements RequestHandler<UpdateFeaturesRequestData, UpdateFeaturesResponseData> {
    @Override
    public CompletableFuture<UpdateFeaturesResponseData> handle(
            RequestContext context, UpdateFeaturesRequestData request) {
        for (var update : request.featureUpdates()) {
            var rejection = validate(update, metadata.image());
            if (rejection.isPresent()) {
                return reject(request, Errors.INVALID_UPDATE_VERSION, rejection.get());
            }
        }
        if (request.featureUpdates().isEmpty()) {
            return reject(
                    request, Errors.INVALID_REQUEST, "The request contains no feature updates.");
        }
        var update = request.featureUpdates().find(MOLDAU_VERSION);
        if (update == null) {
            return CompletableFuture.completedFuture(new UpdateFeaturesResponseData());
        }
        var raise = new RaiseFeatureLevel(metadata.image().clusterId(), update.maxVersionLevel());
        var outcome =
                request.validateOnly()
                        ? CompletableFuture.completedFuture(
                                MetadataMachine.decide(raise, metadata.image()).outcome())
                        : metadata.submit(raise);
        return outcome.thenApply(applied -> response(request, applied));
    }

    private static Optional<String> validate(FeatureUpdateKey update, ClusterImage image) {
        int level = update.maxVersionLevel();
        int finalizedLevel = image.featureLevel();
        if (update.feature().equals(MOLDAU_VERSION)) {
            return isDowngrade(update) && level > finalizedLevel
                    ? Optional.of(
                            "The cluster is at feature level %s; a downgrade cannot raise it to %s."
                                    .formatted(finalizedLevel, level))
                    : Optional.empty();
        }
        var fixedLevel = ClusterFeatures.of(image).finalized().get(update.feature());
        if (fixedLevel != null && fixedLevel == level) {
            return Optional.empty();
        }
        return Optional.of(
                fixedLevel == null
                        ? "The feature %s is not supported.".formatted(update.feature())
                        : "The feature %s is fixed at level %s."
                                .formatted(update.feature(), fixedLevel));
    }

    private static boolean isDowngrade(FeatureUpdateKey update) {
        return update.allowDowngrade() || update.upgradeType() != UpgradeType.UPGRADE.code();
    }

    private UpdateFeaturesResponseData response(
            UpdateFeaturesRequestData request, Outcome outcome) {
        return outcome instanceof Outcome.Rejected(var error, var message)
                ? errorResponse(request, error, message)
                : new UpdateFeaturesResponseData();
    }

    @Override
    public UpdateFeaturesResponseData errorResponse(
            UpdateFeaturesRequestData request, Errors error, String message) {
        return new UpdateFeaturesResponseData().setErrorCode(error.code()).setErrorMessage(message);
    }
}
