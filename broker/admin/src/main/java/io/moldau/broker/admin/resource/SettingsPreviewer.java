package io.moldau.broker.admin.resource;

import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.model.ApiError;
import io.moldau.broker.admin.model.SettingsModel.SettingsPreview;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.RetentionChange;
import io.moldau.broker.config.definition.SettingTable;
import io.moldau.broker.setting.RecordRetention;
import io.moldau.broker.setting.RecordRetention.Loss;
import io.moldau.env.Clock;
import io.moldau.env.UnitFormat;
import io.moldau.metadata.TopicImage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.NullMarked;

/// Says which records a change of topic or broker settings deletes, before it is made.
@NullMarked
record SettingsPreviewer(Supplier<BrokerConfig> settings, Clock clock) {
    void register(ApiHandlers handlers) {
        handlers.on(
                ApiRoutes.PREVIEW_TOPIC_CONFIGS,
                (call, request) ->
                        preview(
                                call,
                                new ConfigResource(ConfigResource.Type.TOPIC, request.topic()),
                                request.changes()));
        handlers.on(
                ApiRoutes.PREVIEW_BROKER_CONFIGS,
                (call, request) ->
                        preview(
                                call,
                                BrokerConfigResource.resource(request.node()),
                                request.changes()));
    }

    /// @throws ApiException if the change deletes stored records
    void requireNoDeletion(
            ApiCall call, ConfigResource resource, Map<String, String> set, List<String> reset) {
        var deletions = preview(call, resource, set, reset).deletions();
        if (!deletions.isEmpty()) {
            throw new ApiException(
                    409,
                    ApiError.DELETES_RECORDS,
                    String.join(" ", deletions)
                            + " Nothing was changed. To make this change, which cannot be undone, set 'deleteRecords'.");
        }
    }

    private SettingsPreview preview(ApiCall call, ConfigResource resource, String changes) {
        var set = new HashMap<String, String>();
        var reset = new ArrayList<String>();
        changes.lines()
                .map(line -> line.split("=", 2))
                .forEach(parts -> {
                    if (parts.length == 2) {
                        set.put(parts[0], parts[1]);
                    } else {
                        reset.add(parts[0]);
                    }
                });
        return preview(call, resource, set, reset);
    }

    private SettingsPreview preview(
            ApiCall stale, ConfigResource resource, Map<String, String> set, List<String> reset) {
        boolean affectsRetention =
                Stream.concat(set.keySet().stream(), reset.stream())
                        .anyMatch(RecordRetention::isRetentionSetting);
        var plain = ConfigRequests.withPlainNumbers(set);
        var values = new HashMap<>(plain);
        boolean isOfTopic = resource.type() == ConfigResource.Type.TOPIC;
        if (isOfTopic) {
            reset.stream()
                    .filter(name -> SettingTable.topic(name).isPresent())
                    .forEach(name -> values.put(name, settings.get().topicValue(name, Map.of())));
        }
        if (!affectsRetention) {
            return new SettingsPreview(null, values, List.of(), List.of());
        }
        stale.cluster().catchUp();
        var call =
                new ApiCall(
                        stale.caller(), stale.cluster(), stale.cluster().image(), stale.memory());
        var change = new RetentionChange(settings.get(), call.image(), resource, plain, reset);
        var topics =
                isOfTopic
                        ? List.of(call.topic(resource.name()))
                        : call.image().topics().stream()
                                .filter(topic -> !topic.internal())
                                .sorted(Comparator.comparing(TopicImage::name))
                                .toList();
        var effects = new LinkedHashSet<Loss>(isOfTopic ? List.of() : change.lossesByDefault());
        var affected = new ArrayList<EndangeredRecords.Topic>();
        for (var topic : topics) {
            var losses = change.lossesOf(topic);
            if (!losses.isEmpty()) {
                affected.add(new EndangeredRecords.Topic(topic, losses));
            }
            if (isOfTopic) {
                effects.addAll(losses);
            }
        }
        var stored = new EndangeredRecords(call, clock.wallMs());
        var phrases = new ArrayList<>(effects.stream().map(Loss::description).toList());
        var deletions = new ArrayList<>(stored.describe(affected));
        change.lowerBackupRetentionMs()
                .ifPresent(retentionMs -> {
                    var phrase =
                            "deletes scheduled backups older than "
                                    + UnitFormat.duration(retentionMs);
                    long backups = stored.expiredBackups(retentionMs);
                    phrases.add(phrase);
                    if (backups > 0) {
                        deletions.add("The change %s: up to %s.".formatted(phrase, backups));
                    }
                });
        return new SettingsPreview(
                isOfTopic ? topics.getFirst().id().toString() : null, values, phrases, deletions);
    }
}
