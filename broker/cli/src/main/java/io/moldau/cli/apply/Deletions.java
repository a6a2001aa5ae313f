package io.moldau.cli.apply;

import io.moldau.broker.setting.RecordRetention;
import io.moldau.cli.admin.SettingsLoss;
import io.moldau.cli.apply.file.Setup;
import io.moldau.cli.common.Lookups;
import io.moldau.cli.common.ProgressLine;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.NullMarked;

/// What the changes of a plan would destroy.
///
/// @param effects what the new settings of a topic or the cluster delete from now on, such as
///   `deletes records older than 7 ms`
/// @param warnings a sentence for each loss that needs a confirmation
@NullMarked
record Deletions(Map<Target, List<String>> effects, List<String> warnings) {
    /// Asks the cluster about each change of retention. One that it rejects is dropped from the
    /// plan.
    static Deletions of(Plan plan, ClusterReader cluster) throws Exception {
        var deletions = new Deletions(new HashMap<>(), new ArrayList<>());
        var byTarget = new LinkedHashMap<Target, List<Operation.AlterSetting>>();
        var removedUsers = new TreeSet<String>();
        for (var change : plan.changes()) {
            if (change.verb() == Change.Verb.DELETE) {
                deletions.warnings.add(
                        "This deletes %s with its %s."
                                .formatted(
                                        change.object(),
                                        change.target().type() == EntryType.TOPIC
                                                ? "records"
                                                : "versions"));
            } else if (isUnlistedUser(change.target())) {
                removedUsers.add(Setup.nameOf(change.target().name()));
            } else if (change.operation() instanceof Operation.AlterSetting setting) {
                byTarget.computeIfAbsent(change.target(), _ -> new ArrayList<>()).add(setting);
            }
        }
        removedUsers.forEach(name ->
                deletions.warnings.add("This removes the user %s with its ACLs.".formatted(name)));
        byTarget.values()
                .removeIf(settings ->
                        settings.stream()
                                .map(Operation.AlterSetting::name)
                                .noneMatch(RecordRetention::isRetentionSetting));
        var topics =
                byTarget.keySet().stream()
                        .filter(each -> each.type() == EntryType.TOPIC)
                        .map(Target::name)
                        .toList();
        var configs = cluster.configs(ConfigResource.Type.TOPIC, topics);
        var loss = new SettingsLoss(cluster.admin(), cluster.api().diagnostics());
        int done = 0;
        for (var entry : byTarget.entrySet()) {
            cluster.progress()
                    .show("Checking retention " + ProgressLine.bar(done++, byTarget.size()));
            var current = configs.get(entry.getValue().getFirst().resource());
            Rejections.of(
                            () -> {
                                if (current == null || mayLower(current.get(), entry.getValue())) {
                                    deletions.preview(loss, entry.getKey(), entry.getValue());
                                }
                            })
                    .ifPresent(reason -> plan.reject(entry.getKey(), reason));
        }
        // Each preview assumes that the other settings stay as they are.
        if (deletions.lowersDefaults() && byTarget.size() > 1) {
            deletions.warnings.add(
                    "The cluster's retention is lowered while that of topics changes, which together may delete more records.");
        }
        return deletions;
    }

    private static boolean isUnlistedUser(Target target) {
        return target.location() == null
                && (target.type() == EntryType.PASSWORD || target.type() == EntryType.ACLS);
    }

    /// A preview takes several requests, which a topic that keeps more does not need.
    private static boolean mayLower(Config current, List<Operation.AlterSetting> settings) {
        var after = new HashMap<String, String>();
        for (var setting : settings) {
            if (setting.value() == null) {
                return true;
            }
            after.put(setting.name(), setting.value());
        }
        try {
            return !RecordRetention.of(
                            name -> after.getOrDefault(name, Lookups.value(current, name, "")))
                    .lossesSince(RecordRetention.of(name -> Lookups.value(current, name, "")))
                    .isEmpty();
        } catch (NumberFormatException _) {
            return true; // The preview reports the invalid value.
        }
    }

    private void preview(SettingsLoss loss, Target target, List<Operation.AlterSetting> settings)
            throws Exception {
        var set = new HashMap<String, String>();
        var reset = new ArrayList<String>();
        for (var setting : settings) {
            if (setting.value() == null) {
                reset.add(setting.name());
            } else {
                set.put(setting.name(), setting.value());
            }
        }
        var preview = loss.preview(settings.getFirst().resource(), set, reset);
        if (!preview.effects().isEmpty() || !preview.deletions().isEmpty()) {
            effects.put(target, preview.effects());
        }
        warnings.addAll(preview.deletions());
    }

    boolean lowersDefaults() {
        return effects.keySet().stream().anyMatch(target -> target.type() == EntryType.CLUSTER);
    }

    /// Returns whether the change lets retention delete more records.
    boolean affects(Change change) {
        return effects.containsKey(change.target())
                && change.operation() instanceof Operation.AlterSetting setting
                && RecordRetention.isRetentionSetting(setting.name());
    }

    /// Returns a sentence to append to the change's message, or an empty string.
    String noteOn(Change change) {
        if (change.operation() instanceof Operation.CreateTopic(var topic)) {
            return SettingsLoss.shortRetention(topic.configs()).map(" "::concat).orElse("");
        }
        var phrases =
                affects(change)
                        ? effects.getOrDefault(change.target(), List.of())
                        : List.<String>of();
        return phrases.isEmpty()
                ? ""
                : " Retention then %s.".formatted(String.join(" and ", phrases));
    }
}
