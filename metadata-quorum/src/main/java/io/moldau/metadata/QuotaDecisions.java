package io.moldau.metadata;

import static io.moldau.metadata.Decision.done;
import static io.moldau.metadata.Decision.refused;

import io.moldau.metadata.MetadataCommand.AlterQuotas;
import io.moldau.metadata.MetadataCommand.QuotaChange;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/// Validates and applies quota changes.
final class QuotaDecisions {
    /// The tolerance for integer quotas, which the protocol transmits as doubles.
    private static final double FRACTION_MAX = 1e-6;

    private QuotaDecisions() {}

    static Decision alter(AlterQuotas command, ClusterImage image) {
        var entity = command.entity();
        PMap<QuotaKey, Double> before =
                image.parts().quotas().getOrDefault(entity, HashTreePMap.empty());
        var after = before;
        for (var change : command.changes()) {
            var refusal = refusal(entity, change);
            if (refusal != null) {
                return refused(image, Errors.INVALID_REQUEST, refusal);
            }
            after =
                    change.value() == null
                            ? after.minus(change.key())
                            : after.plus(change.key(), change.value());
        }
        return after.equals(before)
                ? done(image)
                : done(new ImageEdit(image).quotas(entity, after).done());
    }

    private static @Nullable String refusal(QuotaEntity entity, QuotaChange change) {
        boolean isOfAddress = entity.ip() != null;
        if (isOfAddress && (entity.user() != null || entity.clientId() != null)) {
            return "An IP entity cannot be combined with a user or client ID entity.";
        }
        if (change.value() == null) {
            return null;
        }
        var key = change.key();
        double value = change.value();
        if (isOfAddress != (key == QuotaKey.CONNECTION_CREATION_RATE)) {
            return isOfAddress
                    ? "%s is not a valid quota for an IP entity; only connection_creation_rate is."
                            .formatted(key)
                    : "%s is valid only for an IP entity.".formatted(key);
        }
        if (!(value > 0) || Double.isInfinite(value)) {
            return "%s must be greater than 0.".formatted(key);
        }
        if (key.isWhole() && Math.abs(value - Math.rint(value)) > FRACTION_MAX) {
            return "%s must be an integer.".formatted(key);
        }
        return value > key.max() ? "%s must be at most %s.".formatted(key, key.max()) : null;
    }
}
