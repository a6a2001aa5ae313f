package io.moldau.metadata;

import static io.moldau.env.Invariant.check;

import io.moldau.metadata.MetadataCommand.CommitBlock;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.metadata.Outcome.Refused;

/// The complete state of the metadata quorum: the image and the committed offsets.
///
/// Only the apply thread modifies it. Any thread may call [#image()] and [#offsets()], but they can
/// reflect a partly applied log entry. Only the state that the quorum publishes is consistent.
public final class MetadataState {
    private final OffsetTable offsets = new OffsetTable();
    private volatile ClusterImage image = ClusterImage.empty();

    /// Applies `command` and updates the state if it is accepted.
    ///
    /// @throws FeatureLevelException if the command finalizes a feature level that this node does
    ///     not support
    public Outcome apply(MetadataCommand command) {
        var before = image;
        var decided = command instanceof CommitOffsets commit ? block(commit) : command;
        var decision = MetadataMachine.decide(decided, before);
        if (decision.outcome() instanceof Refused) {
            return decision.outcome();
        }
        if (decision.image().featureLevel() > ClusterImage.FEATURE_LEVEL) {
            throw new FeatureLevelException(decision.image().featureLevel());
        }
        offsets.follow(decided, before);
        image = decision.image();
        return decision.outcome();
    }

    /// Converts a commit to a block, so that both representations take the same code path.
    private static MetadataCommand block(CommitOffsets commit) {
        return new CommitBlock(OffsetBlock.of(commit));
    }

    /// Records that all log entries up to `index` have been applied.
    public void reached(long index) {
        long before = image.appliedIndex();
        check(index >= before, "applied index decreased from %s to %s", before, index);
        image = image.at(index);
    }

    public ClusterImage image() {
        return image;
    }

    public CommittedOffsets offsets() {
        return offsets;
    }

    OffsetTable table() {
        return offsets;
    }

    /// Installs the image of a snapshot. The offsets must already have been restored.
    void restored(ClusterImage restored) {
        image = restored;
    }
}
