package io.moldau.broker.backup.restore;

import io.moldau.broker.backup.format.BackupCatalog;
import io.moldau.broker.backup.format.BackupException;
import io.moldau.broker.backup.format.BackupKeys;
import io.moldau.broker.backup.format.StoredBackup;
import io.moldau.metadata.TopicImage;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Chooses the backup of a single topic if the operator has named none. A name may have belonged to
/// several topics, and a later backup may have lost records to retention or compaction. Blocks.
final class BackupChoice {
    /// The most backups that are examined in one direction, if the nearer ones decide nothing.
    private static final int SEARCHED_MAX = 100;

    private final RestoreSource source;
    private final RestoreRequest request;
    private final String name;
    private final PartReader reader;
    private final List<String> warnings;
    private final List<TopicContent> examined = new ArrayList<>();
    private @Nullable TopicContent best;

    /// The first backup after the time limit that cannot be read.
    private BackupCatalog.@Nullable Entry unreadable;

    private BackupChoice(
            RestoreSource source,
            RestoreRequest request,
            String name,
            PartReader reader,
            List<String> warnings) {
        this.source = source;
        this.request = request;
        this.name = name;
        this.reader = reader;
        this.warnings = warnings;
    }

    /// @param warnings receives what the operator should know about the other backups
    static StoredBackup choose(
            RestoreSource source, RestoreRequest request, PartReader reader, List<String> warnings)
            throws IOException {
        var selector = request.selector();
        if (selector.id() != null || selector.topic() == null) {
            return selector.read(source.store(), source.keys());
        }
        var choice = new BackupChoice(source, request, selector.topic(), reader, warnings);
        var entries =
                selector.candidates(source.store()).stream()
                        .filter(entry ->
                                entry.backup() == null || selector.mayMatch(entry.backup()))
                        .toList();
        return request.untilMs() > 0 ? choice.forTime(entries) : choice.latest(entries);
    }

    private StoredBackup latest(List<BackupCatalog.Entry> entries) throws IOException {
        var backup = request.selector().read(source.store(), source.keys());
        var latest = contentOf(backup);
        var earlier =
                entries.reversed().stream()
                        .filter(entry -> entry.number() < backup.manifest().getNumber())
                        .limit(SEARCHED_MAX)
                        .toList();
        // The planner names the gaps of a backup that lacks whole partitions.
        boolean isEmpty =
                backup.logsOf(latest.topic()).stream()
                        .allMatch(log ->
                                log.getStartOffset() == log.getEndOffset()
                                        && log.getGapsCount() == 0);
        for (var entry : isEmpty ? earlier : earlier.stream().limit(1).toList()) {
            var other = examine(entry);
            if (other == null || !other.hasRecords()) {
                continue;
            }
            if (isEmpty) {
                throw new BackupException(
                        "The topic %s has no records in the latest backup%s. Add --backup %s for the last one that has records, or --backup %s for the empty topic."
                                .formatted(
                                        name,
                                        isSameTopic(latest, other)
                                                ? ""
                                                : ", because it was deleted and created again",
                                        entry.id(),
                                        backup.id()));
            }
            if (!isSameTopic(latest, other)) {
                warnAboutNamesake(other);
            }
        }
        return backup;
    }

    /// Begins with the last backup before the time, and continues while that gains records.
    private StoredBackup forTime(List<BackupCatalog.Entry> entries) throws IOException {
        int after = (int) entries.stream().takeWhile(entry -> !isAfter(entry)).count();
        for (int i = after - 1; i >= Math.max(0, after - SEARCHED_MAX) && best == null; i--) {
            var _ = offer(examine(entries.get(i)));
        }
        for (int i = after; i < entries.size(); i++) {
            var content = examine(entries.get(i));
            boolean isBetter = offer(content);
            if (best != null && best.spans().stream().allMatch(LogSpan::reachesLimit)) {
                break;
            }
            // Only a producer that sets earlier timestamps adds records after this one.
            if ((content != null && !isBetter && best != null) || i >= after + SEARCHED_MAX) {
                i = Math.max(i, entries.size() - 2);
            }
        }
        if (unreadable != null && (best == null || best.begunMs() < request.untilMs())) {
            var backup =
                    StoredBackup.readWithGaps(source.store(), unreadable.require(), source.keys());
            if (topicIn(backup) != null) {
                return backup; // The planner names its damage.
            }
        }
        if (best == null) {
            return request.selector().read(source.store(), source.keys());
        }
        if (unreadable != null && unreadable.number() < best.backup().manifest().getNumber()) {
            warnings.add(
                    "The backup %s is closer to that time, but cannot be read. 'moldau backup verify' shows why."
                            .formatted(unreadable.id()));
        }
        warnAboutOthers(best);
        return best.backup();
    }

    private boolean isAfter(BackupCatalog.Entry entry) {
        var manifest = entry.backup();
        return (manifest == null ? BackupKeys.begunMsOf(entry.id()) : manifest.getBegunMs())
                >= request.untilMs();
    }

    /// Returns null if the backup lacks the topic or cannot be read.
    private @Nullable TopicContent examine(BackupCatalog.Entry entry) throws IOException {
        try {
            var backup = StoredBackup.read(source.store(), entry.require(), source.keys());
            var content = topicIn(backup) == null ? null : contentOf(backup);
            if (content != null && request.untilMs() > 0) {
                var _ = content.firstTimeMs(); // Reads all that the comparison needs.
            }
            return content;
        } catch (IOException e) {
            if (!BackupException.isPermanent(e)) {
                throw e;
            }
            if (unreadable == null && isAfter(entry)) {
                unreadable = entry;
            }
            return null;
        }
    }

    private @Nullable TopicImage topicIn(StoredBackup backup) {
        return backup.topics().stream()
                .filter(topic -> topic.name().equals(name))
                .findFirst()
                .orElse(null);
    }

    private TopicContent contentOf(StoredBackup backup) throws IOException {
        return TopicContent.of(
                backup,
                Objects.requireNonNull(topicIn(backup)),
                TopicContent.segmentsOf(backup, source.otherStores()),
                new Omissions(request),
                reader);
    }

    /// Returns true if the content is now the best. It must be from a later backup than the best.
    private boolean offer(@Nullable TopicContent content) throws IOException {
        if (content == null || !content.hasRecords()) {
            return false;
        }
        boolean isBetter =
                best == null
                        || (isSameTopic(best, content)
                                ? continues(content, best)
                                : best.begunMs() < request.untilMs()
                                        || content.firstTimeMs() > best.firstTimeMs());
        best = isBetter ? content : best;
        // Each has the metadata of its backup, so only the nearest ones are kept.
        examined.add(content);
        if (examined.size() > 3) {
            examined.remove(1);
        }
        return isBetter;
    }

    private static boolean isSameTopic(TopicContent a, TopicContent b) {
        return a.topic().id().equals(b.topic().id());
    }

    /// Returns true if `later` has records after the end of `earlier`.
    private static boolean continues(TopicContent later, TopicContent earlier) throws IOException {
        for (int i = 0; i < later.spans().size(); i++) {
            var span = later.spans().get(i);
            if (span.hasRecords()
                    && (i >= earlier.spans().size()
                            || span.endOffset() > earlier.spans().get(i).endOffset())) {
                return true;
            }
        }
        return false;
    }

    private void warnAboutOthers(TopicContent chosen) throws IOException {
        boolean isConfirmed = chosen.begunMs() >= request.untilMs();
        for (var other : examined) {
            if (!isSameTopic(chosen, other)) {
                warnAboutNamesake(other);
                continue;
            }
            isConfirmed |= other.begunMs() >= request.untilMs();
            if (other.begunMs() < chosen.begunMs() && other.firstTimeMs() < chosen.firstTimeMs()) {
                warnings.add(
                        "The backup %s has older records of %s, from %s on, but lacks later ones. --backup selects it."
                                .formatted(
                                        other.backup().id(),
                                        name,
                                        Instant.ofEpochMilli(other.firstTimeMs())));
            }
        }
        if (!isConfirmed) {
            warnings.add(lacksLaterRecords(chosen));
        }
    }

    static String lacksLaterRecords(TopicContent content) {
        return "The backup %s began at %s, before the time of --until, so any later records of %s are not restored."
                .formatted(
                        content.backup().id(),
                        Instant.ofEpochMilli(content.begunMs()),
                        content.topic().name());
    }

    private void warnAboutNamesake(TopicContent other) {
        warnings.add(
                "The backup %s has records of another topic with the name %s (ID %s). --backup selects it."
                        .formatted(other.backup().id(), name, other.topic().id()));
    }
}
