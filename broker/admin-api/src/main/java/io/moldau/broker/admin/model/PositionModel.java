package io.moldau.broker.admin.model;

import io.moldau.broker.admin.model.RecordModel.DataFormat;
import io.moldau.broker.admin.model.RecordModel.TopicRecord;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The records at which a group does not advance.
@NullMarked
public final class PositionModel {
    private PositionModel() {}

    /// @param topic with `partition`, selects that partition, whatever the group's progress
    /// @param keyFormat by default the topic's; likewise `valueFormat`
    public record PositionsRequest(
            String group,
            @Nullable String topic,
            @Nullable Integer partition,
            @Nullable DataFormat keyFormat,
            @Nullable DataFormat valueFormat) {}

    /// @param positions at most 5; those with a record that does not decode come first
    /// @param otherPartitions the number of further partitions on which the group does not advance
    public record GroupPositions(
            String group, List<GroupPosition> positions, int otherPartitions) {}

    /// @param offset the committed offset; null if there is none
    /// @param next the first record that the group has not committed; null if there is none, or if
    ///   it cannot be read, as without `READ` on the topic
    /// @param undecodable the first record that does not decode, if it is after `next`
    /// @param message what was found
    /// @param advice what to do before the commands; empty if there are none
    /// @param saveCommand writes the records that `skipCommand` skips to a file
    /// @param skipCommand skips `next`, and also the records up to `undecodable` if that is set
    public record GroupPosition(
            String topic,
            String topicId,
            int partition,
            @Exact @Nullable Long offset,
            @Nullable CheckedRecord next,
            @Nullable CheckedRecord undecodable,
            String message,
            String advice,
            @Nullable String saveCommand,
            @Nullable String skipCommand) {}

    /// `NO_FORMAT` is text, bytes or null in a topic without a known format. With `UNKNOWN`, the
    /// record may be valid, as when the schema registry is unavailable.
    public enum Decoding {
        DECODES,
        NO_FORMAT,
        FAILS,
        UNKNOWN
    }

    /// @param record with at most 1,024 bytes of its key, its value and each header
    /// @param message the result as a sentence, with the reason
    public record CheckedRecord(TopicRecord record, Decoding decoding, String message) {}
}
