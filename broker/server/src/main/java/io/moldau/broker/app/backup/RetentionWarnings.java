package io.moldau.broker.app.backup;

import io.moldau.broker.backup.format.BackupKeys;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.log.explain.UnitFormat;
import io.moldau.proto.backup.Restore;
import java.util.ArrayList;
import java.util.List;

/// Finds the topics whose retention would delete all records as soon as they are restored.
final class RetentionWarnings {
    private RetentionWarnings() {}

    static List<String> of(Restore restore, BrokerConfig config) {
        long begunMs = BackupKeys.begunMsOf(restore.getSource().getBackupId());
        long ageMs =
                restore.getBegunMs()
                        - (restore.getUntilMs() > 0
                                ? Math.min(restore.getUntilMs(), begunMs)
                                : begunMs);
        var warnings = new ArrayList<String>();
        for (var topic : restore.getTopicsList()) {
            var log = config.topic(topic.getConfigsMap());
            if (log.deletes() && log.retentionMs() >= 0 && ageMs > log.retentionMs()) {
                warnings.add(
                        "The records of %s are at least %s old, so its retention of %s deletes them right after the restore. To keep them, restore with --topic-config retention.ms=-1."
                                .formatted(
                                        topic.getName(),
                                        UnitFormat.duration(ageMs),
                                        UnitFormat.duration(log.retentionMs())));
            }
        }
        return warnings;
    }
}
