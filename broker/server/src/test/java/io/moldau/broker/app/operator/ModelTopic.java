package io.moldau.broker.app.operator;

import java.util.List;
import java.util.stream.Stream;

/// What a client must see of a topic with one partition.
///
/// @param entries the records that are not deleted
record ModelTopic(String name, Kind kind, List<Entry> entries, long endOffset) {
    enum Kind {
        PLAIN(""),

        /// Its records are two hours old when they are written.
        BACKFILLED(""),

        /// Each batch is a segment, and only the last one stays on the disks.
        TIERED(
                " -c remote.storage.enable=true -c segment.index.bytes=4 -c local.retention.bytes=1"),

        /// Each batch is a segment, which is uploaded and deleted by its age.
        TIERED_BY_AGE(
                " -c remote.storage.enable=true -c segment.index.bytes=4 -c local.retention.ms=1 -c remote.copy.lag.ms=1");

        /// The options of `topics create`.
        final String options;

        Kind(String options) {
            this.options = options;
        }
    }

    /// @param value unique in a sequence, and recognized by [RecordFiles]
    /// @param writtenTo the name of the topic to which it was produced
    record Entry(long offset, String value, long timestampMs, String writtenTo) {
        @Override
        public String toString() {
            return offset + "=" + value;
        }
    }

    static ModelTopic empty(String name, Kind kind) {
        return new ModelTopic(name, kind, List.of(), 0);
    }

    long startOffset() {
        return endOffset - entries.size();
    }

    boolean isTiered() {
        return kind == Kind.TIERED || kind == Kind.TIERED_BY_AGE;
    }

    ModelTopic append(Entry entry) {
        var all = Stream.concat(entries.stream(), Stream.of(entry)).toList();
        return new ModelTopic(name, kind, all, endOffset + 1);
    }

    ModelTopic from(long offset) {
        var kept = entries.stream().filter(entry -> entry.offset() >= offset).toList();
        return new ModelTopic(name, kind, kept, endOffset);
    }

    /// Returns the topic up to its first record with a later timestamp.
    ModelTopic until(long timeMs) {
        var kept = entries.stream().takeWhile(entry -> entry.timestampMs() <= timeMs).toList();
        return new ModelTopic(name, kind, kept, startOffset() + kept.size());
    }

    ModelTopic named(String newName) {
        return new ModelTopic(newName, kind, entries, endOffset);
    }
}
