package io.moldau.broker.admin.model;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The dead letters of share groups, and sending their records back.
public final class DeadLetterModel {
    private DeadLetterModel() {}

    public record ResendPlanRequest(String topic, int partition, @Exact long offset) {}

    /// What a resend of a stored record produces.
    ///
    /// @param deadLetter null if the record is not a dead letter
    /// @param problem why the `source` is `UNAVAILABLE`
    public record ResendPlan(
            @Nullable DeadLetterEntry deadLetter, ResendSource source, @Nullable String problem) {}

    /// `ORIGINAL` is the record in its partition. `COPY` is the key and value in a dead letter,
    /// which has none of the record's headers.
    public enum ResendSource {
        ORIGINAL,
        COPY,
        UNAVAILABLE
    }

    /// @param partition the partition of the dead-letter topic; likewise `offset`
    /// @param hasCopy whether the dead letter has the record's key or value
    /// @param redriven whether a redrive has sent or skipped it; false without DESCRIBE on the
    ///   group that stores the progress
    public record DeadLetterEntry(
            int partition,
            @Exact long offset,
            long timestampMs,
            String group,
            String originTopic,
            int originPartition,
            @Exact long originOffset,
            @Nullable Integer deliveryCount,
            String cause,
            boolean hasCopy,
            boolean redriven) {}

    /// @param all whether to include those that a redrive has handled
    /// @param cursor that of the previous page
    public record DeadLettersRequest(String group, boolean all, @Nullable String cursor) {}

    /// @param topic null if the group has no dead-letter topic
    /// @param exists whether that topic exists
    /// @param pendingOffsets the offsets of the topic that no redrive has handled, which include
    ///   the dead letters of other groups
    /// @param letters at most 50, by partition and offset
    /// @param cursor null on the last page; a page before it can be empty
    /// @param endOffsets those of the topic's partitions, separated by commas
    public record DeadLetterList(
            @Nullable String topic,
            boolean exists,
            @Exact long pendingOffsets,
            List<DeadLetterEntry> letters,
            @Nullable String cursor,
            @Nullable String topicId,
            @Nullable String endOffsets) {}

    /// @param cursor that of the previous step, from the same node; null to start a redrive
    /// @param topicId that of the dead-letter topic that the user has seen
    /// @param endOffsets those of the [DeadLetterList] that the user has seen; null for the current
    ///   ones
    public record RedriveRequest(
            String group,
            @Nullable String cursor,
            @Nullable String topicId,
            @Nullable String endOffsets) {
        public RedriveRequest(String group, @Nullable String cursor) {
            this(group, cursor, null, null);
        }
    }

    /// What one request of a redrive has done.
    ///
    /// @param unavailable the dead letters that were skipped because their record cannot be sent
    /// @param remainingOffsets up to the end that the dead-letter topic had at the first step
    /// @param cursor null if the redrive is complete
    /// @param unverified the sent records whose dead letters have neither a copy nor a topic id;
    ///   they are other records if their topic was recreated
    public record RedriveStep(
            int sent,
            int unavailable,
            @Exact long remainingOffsets,
            @Nullable String cursor,
            int unverified) {}
}
