package io.moldau.broker.admin.model;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Previews of changes of topic and broker settings.
@NullMarked
public final class SettingsModel {
    private SettingsModel() {}

    /// @param changes one line for each setting: `name=value` to set it, or `name` to remove it
    public record TopicSettingsPreviewRequest(
            String topic, @Nullable String topicId, String changes) implements TopicAction {}

    /// @param node null for the whole cluster
    /// @param changes as for a topic
    public record BrokerSettingsPreviewRequest(@Nullable Integer node, String changes) {}

    /// @param topicId null for broker settings
    /// @param values the new values as plain numbers; for a topic, also those that it would inherit
    /// @param effects what the new settings delete and the current ones keep, such as `deletes
    ///   records older than 7 ms`
    /// @param deletions sentences about the stored records that this affects; unless there are
    ///   none, the change needs `deleteRecords`
    public record SettingsPreview(
            @Nullable String topicId,
            Map<String, String> values,
            List<String> effects,
            List<String> deletions) {}

    /// Returns the `changes` of a request.
    public static String changes(Map<String, String> set, Collection<String> reset) {
        return Stream.concat(
                        set.entrySet().stream().map(each -> each.getKey() + "=" + each.getValue()),
                        reset.stream())
                .map(line -> line.replaceAll("\\R", " "))
                .collect(Collectors.joining("\n"));
    }
}
