package io.moldau.cli.apply;

import io.moldau.broker.admin.model.SettingsModel.SettingsPreview;
import io.moldau.broker.setting.RecordRetention;
import io.moldau.cli.admin.SettingsLoss;
import io.moldau.cli.apply.file.Setup;
import io.moldau.cli.common.AlterConfigOps;
import io.moldau.cli.common.Lookups;
import io.moldau.cli.common.ProgressLine;
import io.moldau.cli.endpoint.ListenerPages;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.AlterConfigOp;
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
    /// The changed settings of one target, which may lower its retention.
    private record Candidate(
            Target target, ConfigResource resource, Map<String, String> set, List<String> reset) {
        static Candidate of(Target target, List<Operation.AlterSetting> settings) {
            var set = new HashMap<String, String>();
            var reset = new ArrayList<String>();
            for (var setting : settings) {
                if (setting.value() == null) {
                    reset.add(setting.name());
                } else {
                    set.put(setting.name(), setting.value());
                }
            }
            return new Candidate(target, settings.getFirst().resource(), set, reset);
        }
    }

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
        var candidates = new ArrayList<Candidate>();
        for (var entry : byTarget.entrySet()) {
            var current = configs.get(entry.getValue().getFirst().resource());
            Rejections.of(
                            () -> {
                                if (current == null || mayLower(current.get(), entry.getValue())) {
                                    candidates.add(Candidate.of(entry.getKey(), entry.getValue()));
                                }
                            })
                    .ifPresent(reason -> plan.reject(entry.getKey(), reason));
        }
        ListenerPages.keepingConnections(() -> deletions.previewAll(candidates, plan, cluster));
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

    /// A preview takes a request, which a topic that keeps more does not need.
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

    private void previewAll(List<Candidate> candidates, Plan plan, ClusterReader cluster)
            throws Exception {
        var loss = new SettingsLoss(cluster.admin(), cluster.api().diagnostics());
        int done = 0;
        for (var batch : Lookups.batches(candidates, Lookups.RESOURCES_PER_REQUEST)) {
            var changes = new HashMap<ConfigResource, Collection<AlterConfigOp>>();
            batch.forEach(each ->
                    changes.put(each.resource(), AlterConfigOps.of(each.set(), each.reset())));
            var validations = loss.validate(changes).values();
            for (var each : batch) {
                cluster.progress()
                        .show("Checking retention " + ProgressLine.bar(done++, candidates.size()));
                Rejections.of(
                                () -> {
                                    ClusterReader.resultOf(validations, each.resource());
                                    add(
                                            each.target(),
                                            loss.preview(
                                                    each.resource(), each.set(), each.reset()));
                                })
                        .ifPresent(reason -> plan.reject(each.target(), reason));
            }
        }
    }

    private void add(Target target, SettingsPreview preview) {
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
