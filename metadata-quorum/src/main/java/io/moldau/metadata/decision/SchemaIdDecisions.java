package io.moldau.metadata.decision;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.link.Links;
import io.moldau.metadata.schema.IdRanges;
import io.moldau.metadata.schema.SchemasImage;
import java.util.Collection;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.NullMarked;

/// Decides when a cluster takes a range of schema IDs; see [IdRanges].
@NullMarked
public final class SchemaIdDecisions {
    private SchemaIdDecisions() {}

    /// Makes the registry assign IDs that another cluster does not.
    ///
    /// @param others the ranges that the other cluster is known to use
    public static ClusterImage separate(ClusterImage image, Collection<Integer> others) {
        if (!image.supports(FeatureLevel.SCHEMA_ID_RANGES)) {
            return image;
        }
        var schemas = image.schemas();
        return new ImageEdit(image)
                .schemas(schemas.with(schemas.ranges().avoiding(others, seedOf(image))))
                .build();
    }

    /// Gives a range to a cluster that has received records before it had nodes or the feature
    /// level. Must follow each command that raises the level, adds a node, or loads the IDs of
    /// another cluster without [#separate].
    public static Decision update(Decision decision) {
        var image = decision.image();
        var schemas = image.schemas();
        boolean needsRange =
                !schemas.ranges().hasOwn()
                        && (image.parts().nextProducerId() >= Links.PRODUCER_ID_FLOOR
                                || image.kafkaImport().hasStarted()
                                || schemas.nextId() > SchemasImage.ID_INCREMENT)
                        && image.supports(FeatureLevel.SCHEMA_ID_RANGES)
                        && !image.nodes().isEmpty();
        return needsRange
                ? new Decision(
                        separate(image, IdRanges.containing(schemas.nextId() - 1)),
                        decision.outcome())
                : decision;
    }

    /// The random IDs of the directories tell apart clusters with the same ID, such as two imports
    /// of one Kafka cluster.
    public static long seedOf(ClusterImage image) {
        return image.nodes().values().stream().mapToLong(node -> seedOf(node.directoryId())).sum();
    }

    static long seedOf(Uuid directoryId) {
        return directoryId.getMostSignificantBits() ^ directoryId.getLeastSignificantBits();
    }
}
