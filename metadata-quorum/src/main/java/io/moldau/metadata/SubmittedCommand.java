package io.moldau.metadata;

import org.jspecify.annotations.NullMarked;

/// A command as it is stored in the metadata log, with the role in which it was submitted.
///
/// @param role always [Role#NONE] below [FeatureLevel#ROLE_EPOCHS]
@NullMarked
public record SubmittedCommand(Role role, MetadataCommand command) {
    public SubmittedCommand(MetadataCommand command) {
        this(Role.NONE, command);
    }

    /// Omits the role if the feature level of `image` cannot store it.
    public static SubmittedCommand at(ClusterImage image, Role role, MetadataCommand command) {
        return new SubmittedCommand(
                image.supports(FeatureLevel.ROLE_EPOCHS) ? role : Role.NONE, command);
    }
}
