package io.moldau.broker.link.state;

import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.common.TopicAcls;
import io.moldau.broker.link.peer.PeerClient;
import io.moldau.broker.link.source.TopicConfigs;
import io.moldau.broker.quota.value.QuotaEntities;
import io.moldau.metadata.UserImage;
import io.moldau.proto.link.CopiedState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/// What this cluster has and the other one lacks, and what a standby therefore loses. All lists are
/// sorted and have no secrets.
///
/// @param topics those without a counterpart
/// @param users those that the other cluster lacks
/// @param changedUsers those that have other credentials or rights there, as far as that is known
/// @param quotas each with its values, if the other cluster has others or none
/// @param settings the overrides of topics, groups and client metrics subscriptions, likewise
@NullMarked
public record OwnState(
        List<String> topics,
        List<String> users,
        List<String> changedUsers,
        List<String> acls,
        List<String> quotas,
        List<String> settings) {
    /// Compares with one request, in any role.
    public static OwnState read(LinkContext link, PeerClient peer) throws LinkException {
        var there = new StateReader(link).read(peer);
        return of(ClusterState.of(link), there.state(), there.hasKeys());
    }

    /// @param hasKeys false if the users of `there` have none, so that each may have changed
    static OwnState of(ClusterState here, ClusterState there, boolean hasKeys) {
        var users =
                here.users().values().stream()
                        .filter(user -> !hasKeys || !user.equals(there.users().get(user.name())))
                        .map(UserImage::name)
                        .collect(Collectors.partitioningBy(there.users()::containsKey));
        return new OwnState(
                here.topics().values().stream()
                        .filter(topic -> there.counterpartOf(topic) == null)
                        .map(CopiedState.Topic::getName)
                        .toList(),
                users.getOrDefault(false, List.of()),
                users.getOrDefault(true, List.of()),
                here.acls().stream()
                        .filter(acl -> !there.acls().contains(acl))
                        .map(TopicAcls::describe)
                        .sorted()
                        .toList(),
                here.quotas().entrySet().stream()
                        .filter(each -> !each.getValue().equals(there.quotas().get(each.getKey())))
                        .map(each ->
                                "%s: %s"
                                        .formatted(
                                                QuotaEntities.describe(each.getKey()),
                                                new TreeMap<>(each.getValue())))
                        .sorted()
                        .toList(),
                settingsOf(here, there));
    }

    static List<String> resourceSettingsOf(ClusterState here, ClusterState there) {
        var settings = new ArrayList<String>();
        here.resources()
                .forEach((resource, values) ->
                        addMissing(
                                ClusterState.describe(resource),
                                values,
                                there.resources().getOrDefault(resource, Map.of()),
                                settings));
        return settings.stream().sorted().toList();
    }

    private static List<String> settingsOf(ClusterState here, ClusterState there) {
        var settings = new ArrayList<>(resourceSettingsOf(here, there));
        for (var topic : here.topics().values()) {
            var other = there.counterpartOf(topic);
            if (other != null) {
                var chosen = new HashMap<>(topic.getOverridesMap());
                topic.getDefaultOverridesList().forEach(chosen::remove);
                if (!there.brokers().getHasStore()) {
                    chosen.keySet().removeIf(TopicConfigs::isForTieredStorage);
                }
                addMissing(
                        "the topic " + topic.getName(),
                        chosen,
                        TopicOverrides.effectiveValues(other, there.brokers()),
                        settings);
            }
        }
        return settings.stream().sorted().toList();
    }

    private static void addMissing(
            String owner,
            Map<String, String> values,
            Map<String, String> others,
            List<String> settings) {
        values.forEach((name, value) -> {
            if (!value.equals(others.get(name))) {
                settings.add("%s=%s of %s".formatted(name, value, owner));
            }
        });
    }

    /// Returns a line for each item.
    public List<String> describe() {
        return Stream.of(
                        topics.stream().map("topic "::concat),
                        users.stream().map("user "::concat),
                        changedUsers.stream().map("password of the user "::concat),
                        acls.stream().map("ACL "::concat),
                        quotas.stream().map("quota of "::concat),
                        settings.stream().map("setting "::concat))
                .flatMap(lines -> lines)
                .toList();
    }
}
