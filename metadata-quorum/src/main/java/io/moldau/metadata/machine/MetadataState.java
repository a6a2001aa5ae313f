package io.moldau.metadata.machine;

import static io.moldau.env.Invariant.check;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.CommittedOffsets;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.CommitBlock;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.metadata.OffsetTable;
import io.moldau.metadata.OffsetsBeyondLog;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.Outcome.Rejected;
import io.moldau.metadata.StandbyOffsets;
import io.moldau.metadata.SubmittedCommand;
import io.moldau.metadata.decision.ComparisonDecisions;
import io.moldau.metadata.decision.FeatureLevelException;

/// The complete state of the metadata quorum: the image and the committed offsets.
///
/// Only the apply thread modifies it. Any thread may call [#image()] and [#offsets()], but they can
/// reflect a partly applied log entry. Only the state that the quorum publishes is consistent.
public final class MetadataState {
    private final OffsetTable offsets = new OffsetTable();
    private volatile ClusterImage image = ClusterImage.empty();

    /// Applies a command of the log, unless its node has lost its role.
    ///
    /// @param term the Raft term of the command's log entry
    public Outcome apply(SubmittedCommand submitted, long term) {
        var rejection = RoleFence.check(submitted, image, term);
        return rejection == null ? apply(submitted.command()) : rejection;
    }

    /// Applies `command` and updates the state if it is accepted.
    ///
    /// @throws FeatureLevelException if the command finalizes a feature level that this node does
    ///   not support
    public Outcome apply(MetadataCommand command) {
        var before = image;
        var normalized = command instanceof CommitOffsets commit ? toBlock(commit) : command;
        var decision = MetadataMachine.decide(normalized, before);
        if (decision.outcome() instanceof Rejected) {
            return decision.outcome();
        }
        if (decision.image().featureLevel() > FeatureLevel.NEWEST) {
            throw new FeatureLevelException(decision.image().featureLevel());
        }
        offsets.apply(normalized, before);
        var after =
                normalized instanceof MetadataCommand.ChangeLink(var change)
                        ? StandbyOffsets.apply(change, before, decision.image(), offsets)
                        : decision.image();
        var lowered = OffsetsBeyondLog.lower(offsets, before, after);
        image =
                lowered == null
                        ? after
                        : ComparisonDecisions.withLosses(lowered.losses(), lowered.image());
        return decision.outcome();
    }

    /// Converts a commit to a block, so that both representations take the same code path.
    private static MetadataCommand toBlock(CommitOffsets commit) {
        return new CommitBlock(commit.toBlock());
    }

    /// Records that all log entries up to `index` have been applied.
    public void advanceTo(long index) {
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

    public OffsetTable offsetTable() {
        return offsets;
    }

    /// Installs the image of a snapshot. The offsets must already have been restored.
    public void restoreImage(ClusterImage restored) {
        image = restored;
    }
}
