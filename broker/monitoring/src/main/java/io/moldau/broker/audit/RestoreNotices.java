package io.moldau.broker.audit;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.ImageListener;
import io.moldau.proto.backup.Restore;
import io.moldau.proto.backup.Source;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiConsumer;

/// Reports the beginning and the end of each restore. A restore outlasts its request and the node
/// that received it, and `moldau restore` sends none, so every node reports the metadata.
///
/// @param notices receives the name and the fields of a notice
record RestoreNotices(BiConsumer<String, Map<String, ?>> notices) implements ImageListener {
    private static final int RANGES_MAX = 100;

    @Override
    public void onImageChanged(ClusterImage before, ClusterImage after) {

        var earlier = before.backups().state();
        var state = after.backups().state();
        if (state.hasRestored() && !state.getRestored().equals(earlier.getRestored())) {
            var result = state.getRestored();
            var fields = new LinkedHashMap<String, Object>();
            fields.put(
                    "result",
                    (result.getError().isEmpty() ? AuditResult.SUCCESS : AuditResult.FAILED)
                            .name());
            addSource(fields, result.getId(), result.getSource(), result.getWholeCluster());
            if (earlier.hasRestore() && earlier.getRestore().getId() == result.getId()) {
                addContent(fields, earlier.getRestore());
            }
            notices.accept("RESTORE_ENDED", fields);
        }
        var restore = state.getRestore();
        if (state.hasRestore() && restore.getId() != earlier.getRestore().getId()) {
            var fields = new LinkedHashMap<String, Object>();
            addSource(fields, restore.getId(), restore.getSource(), restore.getWholeCluster());
            addContent(fields, restore);
            notices.accept("RESTORE_BEGAN", fields);
        }
    }

    /// A restore that was rejected before it began has neither an ID nor a source.
    private static void addSource(
            Map<String, Object> fields, long id, Source source, boolean isWholeCluster) {
        fields.put("wholeCluster", isWholeCluster);
        if (id != 0) {
            fields.put("restoreId", Long.toString(id));
            fields.put("backup", source.getBackupId());
            fields.put("sourceCluster", source.getClusterId());
        }
        if (!source.getUrl().isEmpty()) {
            fields.put("source", source.getUrl());
        }
    }

    private static void addContent(Map<String, Object> fields, Restore restore) {
        if (restore.getWholeCluster()) {
            fields.put("topics", restore.getTopicsCount());
        } else {
            fields.put("name", restore.getTopics(0).getName());
            fields.put("sourceTopicId", restore.getTopics(0).getSourceTopicId());
        }
        if (restore.getUntilMs() > 0) {
            fields.put("untilMs", restore.getUntilMs());
        }
        var skipped = new ArrayList<String>();
        for (var topic : restore.getTopicsList()) {
            for (int i = 0; i < topic.getPartitionsCount(); i++) {
                for (var range : topic.getPartitions(i).getSkippedList()) {
                    skipped.add(
                            "%s-%s:%s-%s"
                                    .formatted(
                                            topic.getName(),
                                            i,
                                            range.getStartOffset(),
                                            range.getEndOffset() - 1));
                }
            }
        }
        if (!skipped.isEmpty()) {
            fields.put("skipped", skipped.stream().limit(RANGES_MAX).toList());
        }
    }
}
