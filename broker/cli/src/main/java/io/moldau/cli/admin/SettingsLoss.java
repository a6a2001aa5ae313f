package io.moldau.cli.admin;

import io.moldau.broker.admin.model.SettingsModel;
import io.moldau.broker.admin.model.SettingsModel.SettingsPreview;
import io.moldau.broker.setting.RecordRetention;
import io.moldau.cli.common.AlterConfigOps;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.CliSession;
import io.moldau.cli.common.Confirmation;
import io.moldau.cli.common.Lookups;
import io.moldau.cli.endpoint.Diagnostics;
import io.moldau.env.UnitFormat;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.AlterConfigsResult;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.jspecify.annotations.NullMarked;

/// Says which records a command's change of settings deletes, and asks before it deletes stored
/// ones.
@NullMarked
public record SettingsLoss(Admin admin, Diagnostics diagnostics) {
    private static final String CONFIRMATION = "delete";

    /// The description of a command's `--yes`.
    public static final String YES_HELP = "do not ask before a change that deletes stored records";

    /// Returns if the change may be made.
    ///
    /// @param set with plain numbers
    /// @throws CliException if the user does not confirm, or the topic was replaced meanwhile
    public void confirm(
            CliSession session,
            boolean isConfirmed,
            ConfigResource resource,
            Map<String, String> set,
            Collection<String> reset)
            throws Exception {
        if (affectsRetention(resource, set, reset)) {
            validate(Map.of(resource, AlterConfigOps.of(set, reset))).all().get();
        }
        var preview = preview(resource, set, reset);
        if (preview.deletions().isEmpty()) {
            preview.effects()
                    .forEach(effect ->
                            session.err()
                                    .println(
                                            "From now on, retention %s. No stored record is affected yet."
                                                    .formatted(effect)));
            return;
        }
        preview.deletions().forEach(session.err()::println);
        if (!isConfirmed) {
            session.err().println("This cannot be undone.");
            Confirmation.require(session, CONFIRMATION);
            if (preview.topicId() != null) {
                var _ = diagnostics.previewSettings(resource, preview.topicId(), "");
            }
        }
    }

    /// Returns a notice for a new topic whose `retention.ms` was probably meant in another unit.
    public static Optional<String> shortRetention(Map<String, String> settings) {
        return Optional.ofNullable(settings.get(TopicConfig.RETENTION_MS_CONFIG))
                .map(String::strip)
                .filter(value -> value.matches("[0-9]{1,5}"))
                .map(value ->
                        "retention.ms=%s deletes records older than %s. For days, write retention.ms=%sd."
                                .formatted(
                                        value, UnitFormat.duration(Long.parseLong(value)), value));
    }

    private static boolean affectsRetention(
            ConfigResource resource, Map<String, String> set, Collection<String> reset) {
        return resource.type() != ConfigResource.Type.GROUP
                && Stream.concat(set.keySet().stream(), reset.stream())
                        .anyMatch(RecordRetention::isRetentionSetting);
    }

    /// Asks whether the cluster would accept the changes.
    public AlterConfigsResult validate(Map<ConfigResource, Collection<AlterConfigOp>> changes) {
        return admin.incrementalAlterConfigs(changes, new AlterConfigsOptions().validateOnly(true));
    }

    /// Returns what a change deletes. It must have been [validated][#validate].
    public SettingsPreview preview(
            ConfigResource resource, Map<String, String> set, Collection<String> reset)
            throws Exception {
        if (!affectsRetention(resource, set, reset)) {
            return new SettingsPreview(null, Map.of(), List.of(), List.of());
        }
        // The others may be secrets, and the preview's parameters are in a URL.
        var relevant = new HashMap<>(set);
        relevant.keySet().removeIf(name -> !RecordRetention.isRetentionSetting(name));
        var removed = reset.stream().filter(RecordRetention::isRetentionSetting).toList();

        try {
            return diagnostics.previewSettings(
                    resource, null, SettingsModel.changes(relevant, removed));
        } catch (CliException unavailable) {
            return new SettingsPreview(
                    null,
                    Map.of(),
                    List.of(),
                    withoutAdminApi(resource, relevant, removed, unavailable));
        }
    }

    /// A cluster such as Kafka cannot say what it stores, so each lower limit counts.
    private List<String> withoutAdminApi(
            ConfigResource resource,
            Map<String, String> set,
            List<String> reset,
            CliException cause)
            throws Exception {
        if (resource.type() != ConfigResource.Type.TOPIC || !reset.isEmpty()) {
            return List.of(
                    "Cannot check whether the change deletes records. " + cause.getMessage());
        }
        var current = Lookups.config(admin, resource.type(), resource.name()).get();
        return SettingChange.of(resource.name(), current, set).stream()
                .filter(SettingChange::removesRecords)
                .map(SettingChange::describe)
                .toList();
    }
}
