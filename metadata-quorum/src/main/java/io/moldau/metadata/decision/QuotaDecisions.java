package io.moldau.metadata.decision;

import static io.moldau.metadata.decision.Decision.done;
import static io.moldau.metadata.decision.Decision.rejected;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.MetadataCommand.AlterQuotas;
import io.moldau.metadata.MetadataCommand.QuotaChange;
import io.moldau.metadata.QuotaEntity;
import io.moldau.metadata.QuotaKey;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/// Validates and applies quota changes.
final class QuotaDecisions {
    /// The tolerance for integer quotas, which the protocol transmits as doubles.
    private static final double INTEGER_TOLERANCE = 1e-6;

    private QuotaDecisions() {}

    static Decision alter(AlterQuotas command, ClusterImage image) {
        var entity = command.entity();
        if (entity.ip() != null && (entity.user() != null || entity.clientId() != null)) {
            return rejected(
                    image,
                    Errors.INVALID_REQUEST,
                    "An IP entity cannot be combined with a user or client ID entity.");
        }
        PMap<QuotaKey, Double> before =
                image.parts().quotas().getOrDefault(entity, HashTreePMap.empty());
        var after = before;
        for (var change : command.changes()) {
            var error = validationError(entity, change);
            if (error != null) {
                return rejected(image, Errors.INVALID_REQUEST, error);
            }
            after =
                    change.value() == null
                            ? after.minus(change.key())
                            : after.plus(change.key(), change.value());
        }
        return after.equals(before)
                ? done(image)
                : done(new ImageEdit(image).quotas(entity, after).build());
    }

    private static @Nullable String validationError(QuotaEntity entity, QuotaChange change) {
        if (change.value() == null) {
            return null;
        }
        boolean isIpEntity = entity.ip() != null;
        var key = change.key();
        double value = change.value();
        if (isIpEntity != (key == QuotaKey.CONNECTION_CREATION_RATE)) {
            return isIpEntity
                    ? "%s is not a valid quota for an IP entity; only connection_creation_rate is."
                            .formatted(key)
                    : "%s is valid only for an IP entity.".formatted(key);
        }
        if (!(value > 0) || Double.isInfinite(value)) {
            return "%s must be greater than 0.".formatted(key);
        }
        if (key.isInteger() && Math.abs(value - Math.rint(value)) > INTEGER_TOLERANCE) {
            return "%s must be an integer.".formatted(key);
        }
        return value > key.max() ? "%s must be at most %s.".formatted(key, key.max()) : null;
    }
}
