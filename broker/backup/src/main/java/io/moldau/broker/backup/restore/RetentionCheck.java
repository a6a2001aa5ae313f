package io.moldau.broker.backup.restore;

import io.moldau.broker.backup.format.BackupException;
import io.moldau.broker.setting.RetentionRule;
import io.moldau.log.LogConfig;
import io.moldau.proto.backup.ExpiredRecords;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.TopicConfig;

/// Finds the topics whose retention would delete records soon after their restore, and applies the
/// operator's choice. A limit that the request itself sets counts as the choice to delete.
final class RetentionCheck {
    private static final int TOPICS_SHOWN = 5;

    private final RestoreRequest request;
    private final long nowMs;
    private final long endMs;
    private final List<String> warnings;
    private final List<String> objections = new ArrayList<>();

    RetentionCheck(RestoreRequest request, long nowMs, long downloadBytes, List<String> warnings) {
        this.request = request;
        this.nowMs = nowMs;
        this.endMs = RetentionRule.endMs(nowMs, downloadBytes);
        this.warnings = warnings;
    }

    /// Retention deletes from the start of a log, so it deletes nothing before the first batch has
    /// expired. In a tier that the topic takes over, that is when its oldest segment has.
    ///
    /// @param topic its settings may be changed
    /// @param config its effective settings
    void check(String name, ContentPlan.Topic topic, LogConfig config) throws IOException {
        if (!config.deletes()) {
            return;
        }
        var configs = topic.configs();
        long oldestMs = Long.MAX_VALUE;
        long largestBytes = 0;
        for (int i = 0; i < topic.logs().size(); i++) {
            var span = topic.content().spans().get(i);
            if (span.hasRecords()) {
                var log = topic.logs().get(i);
                largestBytes = Math.max(largestBytes, log.getSizeBytes() + log.getTieredBytes());
                var partition = topic.partitions().get(i);
                if (config.retentionMs() >= 0) {
                    long timeMs =
                            partition.hasTier()
                                    ? partition.getTier().getOldest().getMaxTimestampMs()
                                    : span.firstTimeMs();
                    oldestMs = timeMs < 0 ? oldestMs : Math.min(oldestMs, timeMs);
                }
            }
        }
        var rule = new RetentionRule(name, config.retentionMs(), config.retentionBytes());
        rule.checkAge(oldestMs, nowMs, endMs, "restore")
                .ifPresent(
                        effect -> decide(name, TopicConfig.RETENTION_MS_CONFIG, configs, effect));
        rule.checkSize(largestBytes)
                .ifPresent(effect ->
                        decide(name, TopicConfig.RETENTION_BYTES_CONFIG, configs, effect));
    }

    private void decide(String name, String setting, Map<String, String> configs, String effect) {
        var choice = request.choices().expired();
        if (choice == ExpiredRecords.EXPIRED_KEEP) {
            configs.put(setting, "-1");
            warnings.add(
                    "%s gets %s=-1, which keeps its restored records. It grows without that limit until you set one with 'moldau configs set topic %s %s=VALUE'."
                            .formatted(name, setting, name, setting));
        } else if (choice == ExpiredRecords.EXPIRED_DELETE
                || request.configs().containsKey(setting)) {
            warnings.add(effect + " To keep them, restore with --expired keep.");
        } else {
            objections.add(effect);
        }
    }

    /// Must be called after the last topic.
    void requireChoice() throws BackupException {
        if (!objections.isEmpty()) {
            throw new BackupException(
                    "Retention would delete restored records. %s%s Add --expired keep to restore without these limits, or --expired delete to accept the deletion."
                            .formatted(
                                    String.join(
                                            " ", objections.stream().limit(TOPICS_SHOWN).toList()),
                                    objections.size() > TOPICS_SHOWN
                                            ? " The same holds for %s more limits."
                                                    .formatted(objections.size() - TOPICS_SHOWN)
                                            : ""));
        }
    }
}
