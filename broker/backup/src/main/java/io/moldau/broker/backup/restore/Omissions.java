package io.moldau.broker.backup.restore;

import io.moldau.broker.backup.format.BackupException;
import io.moldau.broker.backup.format.Gaps;
import io.moldau.broker.backup.format.StoredBackup;
import io.moldau.metadata.TopicImage;
import io.moldau.proto.backup.Gap;
import io.moldau.proto.backup.LogBackup;
import io.moldau.proto.backup.OffsetRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// The topics and ranges that a request leaves out.
record Omissions(RestoreRequest request) {
    private static final int PROBLEMS_SHOWN = 5;
    private static final int OPTIONS_SHOWN = 200;

    /// Returns the topics to restore.
    ///
    /// @throws BackupException if the request leaves out something that the backup does not have
    List<TopicImage> topicsOf(StoredBackup backup) throws BackupException {
        var wanted = request.selector().topic();
        var topics =
                backup.topics().stream()
                        .filter(topic -> wanted == null || topic.name().equals(wanted))
                        .toList();
        var skipped = request.choices().skippedTopics();
        for (var name : new TreeSet<>(skipped)) {
            if (topics.stream().noneMatch(topic -> topic.name().equals(name))) {
                throw unknown("--skip-topic " + name, "topic", backup);
            }
        }
        for (var range : request.choices().skippedRanges()) {
            if (topics.stream()
                    .noneMatch(topic ->
                            names(range, topic.name()) && topic.hasPartition(range.partition()))) {
                throw unknown(range.asOption(), "partition", backup);
            }
        }
        return topics.stream().filter(topic -> !skipped.contains(topic.name())).toList();
    }

    private static BackupException unknown(String option, String kind, StoredBackup backup) {
        return new BackupException(
                "%s names no %s that would be restored from the backup %s. 'moldau backup describe' lists its partitions."
                        .formatted(option, kind, backup.id()));
    }

    /// A node that downloads a single topic knows only its new name.
    private boolean names(SkippedRange range, String topic) {
        return range.topic().equals(topic) || range.topic().equals(request.newName());
    }

    /// Returns the named ranges of a partition in order, with those that touch each other joined.
    private List<OffsetRange> of(String topic, int partition) {
        var joined = new ArrayList<OffsetRange>();
        request.choices().skippedRanges().stream()
                .filter(range -> names(range, topic) && range.partition() == partition)
                .sorted(Comparator.comparingLong(SkippedRange::startOffset))
                .forEach(range -> {
                    long start = range.startOffset();
                    long end = range.endOffset();
                    if (!joined.isEmpty() && joined.getLast().getEndOffset() >= start) {
                        var last = joined.removeLast();
                        start = last.getStartOffset();
                        end = Math.max(end, last.getEndOffset());
                    }
                    joined.add(LogObjects.range(start, end));
                });
        return joined;
    }

    /// Returns the ranges to leave out, limited to the offsets of the log.
    List<OffsetRange> within(String topic, LogBackup log) {
        return of(topic, log.getPartition()).stream()
                .map(range ->
                        LogObjects.range(
                                Math.max(range.getStartOffset(), log.getStartOffset()),
                                Math.min(range.getEndOffset(), log.getEndOffset())))
                .filter(range -> range.getStartOffset() < range.getEndOffset())
                .toList();
    }

    private static SkippedRange rangeOf(Gap gap) {
        return new SkippedRange(
                gap.getTopic(),
                gap.getPartition(),
                gap.getStartOffset(),
                Gaps.isWholePartition(gap) ? Long.MAX_VALUE : gap.getEndOffset());
    }

    private boolean covers(Gap gap) {
        var lost = rangeOf(gap);
        return of(gap.getTopic(), gap.getPartition()).stream()
                .anyMatch(range ->
                        range.getStartOffset() <= lost.startOffset()
                                && range.getEndOffset() >= lost.endOffset());
    }

    boolean coverAll(List<Gap> gaps) {
        return gaps.stream().allMatch(this::covers);
    }

    /// Describes the gaps that are not left out, with the options that leave them out.
    ///
    /// @param gaps by topic, partition and offset
    String describe(List<Gap> gaps) {
        var open = gaps.stream().filter(gap -> !covers(gap)).toList();
        var ranges = new ArrayList<SkippedRange>();
        for (var gap : open) {
            var range = rangeOf(gap);
            var last = ranges.isEmpty() ? null : ranges.getLast();
            if (last != null
                    && last.topic().equals(range.topic())
                    && last.partition() == range.partition()
                    && last.endOffset() == range.startOffset()) {
                ranges.removeLast();
                range =
                        new SkippedRange(
                                last.topic(),
                                last.partition(),
                                last.startOffset(),
                                range.endOffset());
            }
            ranges.add(range);
        }
        var text = new StringBuilder();
        open.stream().limit(PROBLEMS_SHOWN).forEach(gap -> text.append(Gaps.describe(gap) + " "));
        if (open.size() > PROBLEMS_SHOWN) {
            text.append("'moldau backup verify' lists all %s ranges. ".formatted(gaps.size()));
        }
        text.append(
                "Add %s to restore the other records%s."
                        .formatted(
                                ranges.stream()
                                        .limit(OPTIONS_SHOWN)
                                        .map(SkippedRange::asOption)
                                        .collect(Collectors.joining(" ")),
                                ranges.size() > OPTIONS_SHOWN
                                        ? "; the next attempt names more ranges"
                                        : ""));
        if (request.isWholeCluster()) {
            text.append(
                    " Or add %s to restore the other topics."
                            .formatted(
                                    ranges.stream()
                                            .map(range -> "--skip-topic " + range.topic())
                                            .distinct()
                                            .collect(Collectors.joining(" "))));
        }
        return text.toString();
    }
}
