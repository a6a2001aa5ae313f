package io.moldau.broker.backup.restore;

import io.moldau.broker.backup.format.BackupException;
import io.moldau.broker.backup.format.BackupSelector;
import io.moldau.broker.backup.format.Gaps;
import io.moldau.broker.backup.format.StoreListing;
import io.moldau.broker.backup.format.StoredBackup;
import io.moldau.broker.backup.work.BackupContext;
import io.moldau.broker.validation.rule.ValidationRule;
import io.moldau.log.LogConfig;
import io.moldau.metadata.TopicImage;
import io.moldau.metadata.tier.TieredLogs;
import io.moldau.proto.backup.Gap;
import io.moldau.proto.backup.PlannedLog;
import io.moldau.proto.backup.RestoredPartition;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;

/// Chooses the backup, the records and the settings of a restore, and rejects one that would lack
/// or lose records without the operator's choice. It needs no running node. Blocks.
public final class ContentPlanner {
    /// These name the old cluster's nodes.
    private static final Set<String> NODE_CONFIGS =
            Set.of(
                    "leader.replication.throttled.replicas",
                    "follower.replication.throttled.replicas");

    /// The cluster that is restored into.
    ///
    /// @param logConfigs returns the effective settings of a topic with these overrides
    public record Target(
            Function<Map<String, String>, LogConfig> logConfigs, boolean hasStore, long nowMs) {}

    private final RestoreSource source;
    private final RestoreRequest request;
    private final Target target;
    private final Omissions omissions;
    private final PartReader reader;
    private final List<String> warnings = new ArrayList<>();
    private final Set<String> keptDefaults = new TreeSet<>();

    private ContentPlanner(RestoreSource source, RestoreRequest request, Target target) {
        this.source = source;
        this.request = request;
        this.target = target;
        this.omissions = new Omissions(request);
        this.reader = new PartReader(request.untilMs());
    }

    /// Changes nothing.
    public static ContentPlan plan(RestoreSource source, RestoreRequest request, Target target)
            throws IOException {
        return new ContentPlanner(source, request, target).plan();
    }

    private ContentPlan plan() throws IOException {
        var backup = BackupChoice.choose(source, request, reader, warnings);
        var selected = omissions.topicsOf(backup);
        checkGaps(backup, selected);
        for (var name : new TreeSet<>(request.choices().skippedTopics())) {
            warnings.add("The topic %s is left out.".formatted(name));
        }
        var segments = TopicContent.segmentsOf(backup, source.otherStores());
        var topics = new ArrayList<ContentPlan.Topic>();
        for (var topic : selected) {
            topics.add(plan(TopicContent.of(backup, topic, segments, omissions, reader)));
        }
        if (!keptDefaults.isEmpty()) {
            warnings.add(
                    "The old cluster had other defaults, which become settings of the topics that used them: %s."
                            .formatted(String.join(", ", keptDefaults)));
        }
        if (request.isWholeCluster() && !backup.metadata().image().links().links().isEmpty()) {
            warnings.add(
                    "The links are restored as paused, because the old cluster may still run them.");
        }
        var plan = new ContentPlan(backup, topics, warnings);
        long downloadBytes = plan.logs().stream().mapToLong(PlannedLog::getSizeBytes).sum();
        var retention = new RetentionCheck(request, target.nowMs(), downloadBytes, warnings);
        for (var topic : topics) {
            var config = target.logConfigs().apply(topic.configs());
            warnAboutCompaction(topic.content(), config);
            retention.check(nameOf(topic.content()), topic, config);
        }
        retention.requireChoice();
        return plan;
    }

    private String nameOf(TopicContent content) {
        return Objects.requireNonNullElse(request.newName(), content.topic().name());
    }

    private void checkGaps(StoredBackup backup, List<TopicImage> topics) throws IOException {
        var listing =
                new StoreListing(
                        backup.store(),
                        backup.metadata().image(),
                        source.otherStores(),
                        source.corruptKeys());
        var gaps = new ArrayList<Gap>();
        for (var topic : topics) {
            for (var log : backup.logsOf(topic)) {
                gaps.addAll(listing.findGaps(topic.name(), log));
            }
        }
        if (!omissions.coverAll(gaps)) {
            throw new BackupException(
                    "The backup %s is damaged. %s%s"
                            .formatted(
                                    backup.id(), omissions.describe(gaps), alternativeTo(backup)));
        }
        for (var gap : gaps) {
            if (Gaps.isWholePartition(gap)) {
                warnings.add(
                        "%s-%s is restored without records."
                                .formatted(gap.getTopic(), gap.getPartition()));
            } else if (gap.getEndOffset()
                    <= backup.logs()
                            .get(gap.getTopicId())
                            .get(gap.getPartition())
                            .getStartOffset()) {
                warnings.add("The backup lacks " + Gaps.describe(gap));
            }
        }
    }

    /// Names the newest backup that was written without gaps, if this one was not.
    private String alternativeTo(StoredBackup backup) throws IOException {
        if (backup.manifest().getGapCount() == 0) {
            return "";
        }
        var others =
                new BackupSelector(
                        backup.manifest().getClusterId(), null, request.selector().topic());
        return others.candidates(source.store()).reversed().stream()
                .filter(entry ->
                        entry.backup() != null
                                && entry.backup().getGapCount() == 0
                                && others.mayMatch(entry.backup()))
                .findFirst()
                .map(entry ->
                        " Or add --backup %s for the newest complete one.".formatted(entry.id()))
                .orElse("");
    }

    private ContentPlan.Topic plan(TopicContent content) throws IOException {
        checkRecords(content);
        var configs = configsOf(content);
        boolean inherits =
                Boolean.parseBoolean(
                                configs.getOrDefault(
                                                TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG, "")
                                        .strip())
                        && request.untilMs() <= 0;
        var torn = content.tornCommits(request.untilMs());
        if (!torn.isEmpty()) {
            warnings.add(
                    "Transactions that had been committed in only some partitions at that time are aborted in all.");
        }
        var partitions = new ArrayList<RestoredPartition>();
        var logs = new ArrayList<PlannedLog>();
        for (var span : content.spans()) {
            var partition = RestoredPartition.newBuilder().addAllSkipped(span.objects().skipped());
            partition.setOmitted(
                    span.objects().log().getGapsList().stream().anyMatch(Gaps::isWholePartition));
            var tier = inherits ? span.objects().servableTier() : null;
            if (tier != null) {
                partition.setTier(tier).setSkipsTieredCheck(request.choices().skipsTieredCheck());
            }
            if (span.isExtended()) {
                partition.setEndOffset(span.endOffset());
            }
            torn.stream()
                    .filter(marker -> marker.partition() == partitions.size())
                    .map(TransactionSplit.Marker::offset)
                    .sorted()
                    .forEach(partition::addAbortedOffsets);
            var log = describe(content, span, partition.build(), inherits);
            if (request.isWholeCluster() && partition.getOmitted()) {
                continueAfterCommittedOffsets(content, partition, log);
            }
            partitions.add(partition.build());
            logs.add(log.build());
        }
        return new ContentPlan.Topic(content, configs, partitions, logs);
    }

    private void checkRecords(TopicContent content) throws IOException {
        var name = content.topic().name();
        if (request.isWholeCluster()) {
            return;
        }
        if (content.hasRecords()) {
            if (request.selector().id() != null && request.untilMs() > content.begunMs()) {
                warnings.add(BackupChoice.lacksLaterRecords(content));
            }
        } else if (request.untilMs() <= 0) {
            warnings.add(
                    "No records of %s are restored from the backup %s."
                            .formatted(name, content.backup().id()));
        } else {
            throw new BackupException(
                    "The topic %s has no records up to %s in %s. Give a later time%s."
                            .formatted(
                                    name,
                                    Instant.ofEpochMilli(request.untilMs()),
                                    request.selector().id() == null
                                            ? "the backups"
                                            : "the backup " + content.backup().id(),
                                    request.selector().id() == null
                                            ? ""
                                            : ", or omit --backup to search the other backups"));
        }
    }

    private PlannedLog.Builder describe(
            TopicContent content, LogSpan span, RestoredPartition partition, boolean inherits)
            throws IOException {
        var objects = span.objects();
        var name = new TopicPartition(nameOf(content), objects.log().getPartition());
        var log =
                PlannedLog.newBuilder()
                        .setTopic(name.topic())
                        .setPartition(name.partition())
                        .setStartOffset(span.startOffset())
                        .setEndOffset(span.endOffset())
                        .setFirstTimestampMs(span.knownFirstTimeMs())
                        .setTieredBytes(TieredLogs.sizeBytes(partition.getTier()))
                        .addAllSkipped(objects.skipped());
        for (var extent : partition.hasTier() ? objects.pieces() : objects.all()) {
            log.setSizeBytes(log.getSizeBytes() + extent.sizeBytesBelow(span.endOffset()));
        }
        if (!objects.skipped().isEmpty()) {
            warnings.add(
                    "The offsets %s of %s are left out. A transaction with records there is incomplete.%s"
                            .formatted(
                                    objects.skipped().stream()
                                            .map(range ->
                                                    "%s to %s"
                                                            .formatted(
                                                                    range.getStartOffset(),
                                                                    range.getEndOffset() - 1))
                                            .collect(Collectors.joining(" and ")),
                                    name,
                                    inherits
                                                    && !partition.hasTier()
                                                    && span.startOffset()
                                                            < objects.log().getTier().getEndOffset()
                                            ? " The other tiered records are downloaded to the disks, and uploaded again."
                                            : ""));
        }
        if (span.omitsEarlierRecords()) {
            warnings.add(
                    "%s ends before offset %s, which has a later timestamp. Records with earlier timestamps follow it and are not restored."
                            .formatted(name, span.endOffset()));
        }
        return log;
    }

    /// A partition that the backup lacks starts where the groups have stopped. Otherwise they would
    /// skip its new records.
    private void continueAfterCommittedOffsets(
            TopicContent content, RestoredPartition.Builder partition, PlannedLog.Builder log) {
        var name = new TopicPartition(log.getTopic(), log.getPartition());
        var offsets = content.backup().metadata().offsets().withExpired();
        long end =
                offsets.groups().stream()
                        .map(group -> offsets.all(group).get(name))
                        .filter(Objects::nonNull)
                        .mapToLong(committed -> committed.offset())
                        .max()
                        .orElse(0);
        if (end > 0) {
            partition.addSkipped(LogObjects.range(0, end));
            log.setStartOffset(end).setEndOffset(end);
        }
    }

    /// Where this cluster's defaults would delete other records than the old ones did, the old ones
    /// become settings of the topic.
    private Map<String, String> configsOf(TopicContent content) {
        var configs = overridesOf(content);
        var defaults = BackupContext.topicDefaults(target.logConfigs().apply(Map.of()));
        content.backup()
                .manifest()
                .getTopicDefaultsMap()
                .forEach((name, value) -> {
                    if (!value.equals(defaults.get(name))
                            && !request.configs().containsKey(name)
                            && configs.putIfAbsent(name, value) == null) {
                        keptDefaults.add(name + "=" + value);
                    }
                });
        configs.keySet().removeAll(NODE_CONFIGS);
        configs.putAll(request.configs());
        var rule = ValidationRule.of(nameOf(content), configs);
        if (request.choices().skipsSchemas()
                && rule != null
                && rule.rejects()
                && !request.configs().containsKey(ValidationRule.MODE)) {
            configs.put(ValidationRule.MODE, ValidationRule.REPORT);
            warnings.add(
                    "%s gets schema.validation.mode=report, because its schemas are not restored. Set it to reject once they are registered."
                            .formatted(rule.topic()));
        }
        if (!target.hasStore()) {
            if (content.spans().stream().anyMatch(span -> span.objects().log().hasTier())) {
                warnings.add(
                        "The tiered records of %s are downloaded to the disks, because remote.storage.url is not set."
                                .formatted(content.topic().name()));
            }
            configs.keySet()
                    .removeIf(name ->
                            name.startsWith("remote.") || name.startsWith("local.retention."));
        }
        return configs;
    }

    private static Map<String, String> overridesOf(TopicContent content) {
        var resource = new ConfigResource(ConfigResource.Type.TOPIC, content.topic().name());
        return new TreeMap<>(content.backup().metadata().image().configs(resource));
    }

    private void warnAboutCompaction(TopicContent content, LogConfig config) {
        var setting = TopicConfig.CLEANUP_POLICY_CONFIG;
        var manifest = content.backup().manifest();
        boolean wasCompacted =
                overridesOf(content)
                        .getOrDefault(setting, manifest.getTopicDefaultsOrDefault(setting, ""))
                        .contains(TopicConfig.CLEANUP_POLICY_COMPACT);
        if (config.compacts() && !wasCompacted) {
            warnings.add(
                    "%s was not compacted. Compaction will delete its records without a key, and all but the last value of each key."
                            .formatted(content.topic().name()));
        }
        if (wasCompacted && request.untilMs() > 0 && request.untilMs() < content.begunMs()) {
            warnings.add(
                    "%s is compacted, so it can lack the keys that were changed or deleted between that time and the backup at %s."
                            .formatted(
                                    content.topic().name(),
                                    Instant.ofEpochMilli(content.begunMs())));
        }
    }
}
