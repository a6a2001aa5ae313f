package io.moldau.broker.link.sync;

import static io.moldau.broker.text.NameLists.summary;

import io.moldau.broker.config.ReadProtection;
import io.moldau.broker.link.client.SourceConfig;
import io.moldau.broker.link.common.CommandBatches;
import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.common.TopicAcls;
import io.moldau.broker.link.source.SourceAccess;
import io.moldau.broker.link.source.SourceCluster;
import io.moldau.broker.text.Json;
import io.moldau.metadata.Acls;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.AlterQuotas;
import io.moldau.metadata.MetadataCommand.CreateAcl;
import io.moldau.metadata.MetadataCommand.DeleteAcl;
import io.moldau.metadata.QuotaEntity;
import io.moldau.metadata.QuotaEntity.Name;
import io.moldau.metadata.QuotaKey;
import io.moldau.metadata.TopicImage;
import io.moldau.metadata.link.Links;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.LinkChange;
import io.moldau.proto.link.LinkedTopic;
import io.moldau.proto.link.LinkedTopic.State;
import io.moldau.proto.link.TrackCopies;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Gatherers;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.internals.Topic;
import org.jspecify.annotations.Nullable;

/// Copies the source's ACLs and client quotas for a link that is not part of a pair. It changes and
/// deletes those that it created, whose keys the link records before they are created.
///
/// It also records the Allow ACLs that both clusters have. If the source revokes one, the link
/// reports a problem, and protects the copies with [RevokedAccess].
///
/// Once an application has moved, the operator may remove or restrict its access in the source. The
/// link therefore gives up the ACLs of promoted topics ([TopicAcls]) and, because a quota names no
/// topic, all existing quotas at the first promotion.
public final class AccessSync {
    private static final int KEYS_PER_COMMAND = 1_000;

    /// Precedes the key of an ACL that both clusters had, and that the link has not created.
    private static final String SHARED = "shared";

    /// @param notices what was left out
    /// @param problems what allows more here than in the source
    record Result(List<String> notices, List<String> problems) {}

    private final LinkContext link;

    private final Link current;
    private final Set<String> copies;
    private final List<String> promoted;
    private final List<String> added = new ArrayList<>();
    private final List<String> removed = new ArrayList<>();
    private final List<MetadataCommand> creations = new ArrayList<>();
    private final List<MetadataCommand> deletions = new ArrayList<>();
    private final List<String> notices = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();
    private final Map<String, String> exposed = new HashMap<>();

    private AccessSync(LinkContext link, Link current) {
        this.link = link;
        this.current = current;
        this.copies = new HashSet<>(current.getCopiesList());
        var links = link.image().links();
        // Another link from the same source may have promoted a topic whose ACLs this one copied.
        this.promoted =
                links.links().values().stream()
                        .filter(each ->
                                each.getSourceClusterId().equals(current.getSourceClusterId()))
                        .flatMap(each -> links.topicsOf(each.getName()).stream())
                        .filter(topic ->
                                topic.getState() == State.PROMOTED || Links.isReversed(topic))
                        .map(LinkedTopic::getName)
                        .toList();
    }

    /// Deletes the ACLs and quotas that a paused link created, unless a remaining topic may need
    /// them. Returns true if it has deleted them.
    public static boolean deleteCopies(LinkContext link, Link current) throws LinkException {
        var sync = new AccessSync(link, current);
        if (current.getPromoted() || !sync.promoted.isEmpty()) {
            return false;
        }
        // A topic outlives the link that promoted it.
        var acls = link.image().acls().sorted();
        var needed =
                new TopicAcls(
                        link.image().topics().stream()
                                .map(TopicImage::name)
                                .filter(name -> !Topic.isInternal(name))
                                .toList(),
                        acls);
        var own = acls.stream().filter(acl -> sync.copies.contains(keyOf(acl))).toList();
        if (own.stream().anyMatch(needed::contains)) {
            return false;
        }
        own.forEach(acl -> sync.deletions.add(new DeleteAcl(acl)));
        sync.compareQuotas(Map.of());
        for (var deletion : sync.deletions.stream().map(link::submit).toList()) {
            LinkContext.await(deletion);
        }
        return true;
    }

    /// Returns true if the link has created ACLs or quotas that still follow the source.
    public static boolean hasCopies(Link link) {
        return link.getCopiesList().stream().anyMatch(key -> !key.startsWith(SHARED));
    }

    static Result run(LinkContext link, SourceCluster source) throws LinkException {
        var current = link.link();
        return current == null || current.getPromoted()
                ? new Result(List.of(), List.of())
                : new AccessSync(link, current).run(source);
    }

    /// Copies the ACLs for topics that are about to be created, and returns the topics that they
    /// would not protect, with the reasons.
    ///
    /// @throws LinkException unless this cluster then has the ACLs
    static Map<String, String> copyAcls(
            LinkContext link, SourceCluster source, List<String> newTopics) throws LinkException {
        var sync = new AccessSync(link, link.requireLink());
        var wanted = sync.readAcls(source, newTopics);
        if (!sync.apply()) {
            throw new LinkException("this cluster has not accepted them yet");
        }
        if (wanted != null && !sync.current.getSettings().getAllowsWeakerProtection()) {
            var exposure = sync.exposure(wanted, source.config().logsIn());
            for (var topic : newTopics) {
                exposure.apply(List.of(topic))
                        .map(
                                "%s here, but not in the source; remove that access here, or allow it in the source"
                                        ::formatted)
                        .ifPresent(reason -> sync.exposed.putIfAbsent(topic, reason));
            }
        }
        return sync.exposed;
    }

    /// Returns the source's ACLs, or null if the link copies none.
    private @Nullable Set<AclBinding> readAcls(SourceCluster source, List<String> newTopics)
            throws LinkException {
        var acls = current.getSettings().getSkipAcls() ? null : SourceAccess.acls(link, source);
        if (acls != null) {
            compareAcls(acls, source.config(), newTopics);
        }
        return acls;
    }

    private Result run(SourceCluster source) throws LinkException {
        Set<AclBinding> wanted = null;
        try {
            wanted = readAcls(source, List.of());
        } catch (LinkException e) {
            problems.add(
                    "ACLs are not copied, so one that the source revokes still applies here (%s)."
                            .formatted(e.getMessage()));
        }
        try {
            if (!current.getSettings().getSkipQuotas()) {
                compareQuotas(SourceAccess.quotas(source));
            }
        } catch (LinkException e) {
            notices.add("Quotas are not copied (%s).".formatted(e.getMessage()));
        }
        apply();
        for (var topic : link.topics()) {
            var reason = exposed.get(topic.getName());
            if (reason != null && Links.isActive(topic)) {
                link.fail(topic, reason);
            }
        }
        if (wanted != null) {
            reportExposure(wanted, source.config().logsIn());
        }
        return new Result(notices, problems);
    }

    /// Returns a function that describes a client that the remaining ACLs let read one of the given
    /// topics here, but not in the source.
    private Function<Collection<String>, Optional<String>> exposure(
            Set<AclBinding> wanted, boolean sourceRequiresLogin) {
        var local = ReadProtection.of(link.image(), link.settings().get());
        var here = local.acls();
        if (here == null
                || ((local.requiresLogin() || !sourceRequiresLogin)
                        && here.size() == wanted.size()
                        && wanted.stream().allMatch(here::contains))) {
            return _ -> Optional.empty();
        }
        var original =
                new ReadProtection(
                        sourceRequiresLogin, Acls.EMPTY.plusAll(wanted), local.allowsIfNoAcl());
        return topics -> local.exposureOf(topics, original);
    }

    private void reportExposure(Set<AclBinding> wanted, boolean sourceRequiresLogin) {
        exposure(wanted, sourceRequiresLogin)
                .apply(link.topicNames(Links::isCopy))
                .map(
                        "The ACLs of this cluster allow more than the source's: %s. Remove that access here, or allow it in the source; 'moldau link verify' lists the ACLs."
                                ::formatted)
                .ifPresent(
                        current.getSettings().getAllowsWeakerProtection()
                                ? notices::add
                                : problems::add);
    }

    /// Returns false if it has left out a valid change.
    private boolean apply() throws LinkException {
        var latest = link.link();
        if (latest == null || latest.getPaused() || latest.getPromoted()) {
            return false; // The deletion of a link pauses it, and then deletes its copies.
        }
        for (var keys : parts(added)) {
            track(TrackCopies.newBuilder().addAllAdded(keys));
        }
        var changes = new ArrayList<>(creations);
        changes.addAll(deletions);
        var batches = new CommandBatches(link);
        boolean isComplete = batches.submitAclChanges(changes);
        isComplete &=
                batches.submitAll(changes.stream().filter(AlterQuotas.class::isInstance).toList());
        batches.firstRejection()
                .ifPresent(reason -> notices.add("Some ACLs or quotas were not copied: " + reason));
        for (var keys : parts(isComplete ? removed : List.of())) {
            track(TrackCopies.newBuilder().addAllRemoved(keys));
        }
        return isComplete;
    }

    private static List<List<String>> parts(List<String> keys) {
        return keys.stream().gather(Gatherers.windowFixed(KEYS_PER_COMMAND)).toList();
    }

    private void track(TrackCopies.Builder change) throws LinkException {
        link.apply(LinkChange.newBuilder().setTrackCopies(change));
    }

    private void compareAcls(Set<AclBinding> source, SourceConfig config, List<String> newTopics) {
        var local = link.image().acls();
        var all = new HashSet<>(source);
        local.forEach(all::add);
        var released = new TopicAcls(promoted, all);
        var stillCopied = new TopicAcls(link.topicNames(Links::isCopy), all);
        var revoked = trackShared(source, acl -> !released.contains(acl) && follows(acl, config));
        var wanted = new HashSet<>(source);
        wanted.addAll(denialsFor(revoked, source, newTopics));
        all.addAll(wanted);
        int diverged = 0;
        for (var acl : all) {
            var key = keyOf(acl);
            if (released.contains(acl)) {
                diverged +=
                        stillCopied.contains(acl) && wanted.contains(acl) != local.contains(acl)
                                ? 1
                                : 0;
                if (copies.contains(key)) {
                    removed.add(key);
                }
            } else if (follows(acl, config) && !local.contains(acl)) {
                create(key, new CreateAcl(acl));
            } else if (follows(acl, config) && !wanted.contains(acl) && copies.contains(key)) {
                removed.add(key);
                deletions.add(new DeleteAcl(acl));
            }
        }
        if (diverged > 0) {
            notices.add(
                    "ACLs that also apply to promoted topics no longer follow the source, and the clusters differ in %s of them; 'moldau link verify' lists them."
                            .formatted(diverged));
        }
    }

    /// Records the Allow ACLs that both clusters have and the link has not created. Returns those
    /// that the source has revoked since, and reports the ones that would otherwise follow it.
    private List<AclBinding> trackShared(Set<AclBinding> source, Predicate<AclBinding> follows) {
        var stale = new HashSet<>(copies);
        stale.removeIf(key -> !key.startsWith(SHARED));
        var revoked = new ArrayList<AclBinding>();
        link.image()
                .acls()
                .forEach(acl -> {
                    var key = keyOf(acl);
                    if (stale.remove(SHARED + key)) {
                        if (!source.contains(acl)) {
                            revoked.add(acl);
                        }
                    } else if (acl.entry().permissionType() == AclPermissionType.ALLOW
                            && !copies.contains(key)
                            && source.contains(acl)
                            && follows.test(acl)) {
                        added.add(SHARED + key);
                    }
                });
        removed.addAll(stale);
        var reported = revoked.stream().filter(follows).map(TopicAcls::describe).sorted().toList();
        if (!reported.isEmpty()) {
            problems.add(
                    "The source has revoked ACLs that this cluster had before the link: %s. The link deletes only its own ACLs, and keeps these from being used to read its copies. Remove them, or replace them with narrower ones."
                            .formatted(summary(reported)));
        }
        return revoked;
    }

    private Set<AclBinding> denialsFor(
            List<AclBinding> revoked, Set<AclBinding> source, List<String> newTopics) {
        var topics = new ArrayList<>(link.topicNames(Links::isCopy));
        topics.addAll(newTopics);
        var image = link.image();
        var local = ReadProtection.of(image, link.settings().get());
        if (local.acls() == null) {
            return Set.of();
        }
        var access = RevokedAccess.of(revoked, topics, source, image.acls(), local.allowsIfNoAcl());
        if (!current.getSettings().getAllowsWeakerProtection()) {
            exposed.putAll(access.exposed());
        }
        return access.denials();
    }

    private void create(String key, MetadataCommand command) {
        if (!copies.contains(key)) {
            added.add(key);
        }
        creations.add(command);
    }

    /// Returns false for the ACL of a single topic that is not, or is no longer, a copy of this
    /// link.
    private boolean follows(AclBinding acl, SourceConfig config) {
        if (!TopicAcls.isForOneTopic(acl)) {
            return true;
        }
        var pattern = acl.pattern();
        var image = link.image();
        var linked = image.links().topic(pattern.name());
        return linked == null
                ? image.topic(pattern.name()) == null && config.selects(pattern.name())
                : linked.getLink().equals(link.name()) && Links.isCopy(linked);
    }

    private boolean owns(QuotaEntity entity) {
        return promoted.isEmpty() && copies.contains(keyOf(entity));
    }

    private void compareQuotas(Map<QuotaEntity, Map<QuotaKey, Double>> wanted) {
        var local = link.image().quotas();
        wanted.forEach((entity, values) -> {
            var existing = local.get(entity);
            if (existing == null || (!values.equals(existing) && owns(entity))) {
                create(keyOf(entity), CommandBatches.quotaReplacement(entity, values));
            }
        });
        for (var entity : local.keySet()) {
            if (!wanted.containsKey(entity) && owns(entity)) {
                removed.add(keyOf(entity));
                deletions.add(CommandBatches.quotaReplacement(entity, Map.of()));
            }
        }
    }

    /// The keys are stored, so their format must not change.
    private static String keyOf(AclBinding acl) {
        var pattern = acl.pattern();
        var entry = acl.entry();
        return Json.of(
                List.of(
                        "acl",
                        pattern.resourceType().code(),
                        pattern.patternType().code(),
                        pattern.name(),
                        entry.principal(),
                        entry.host(),
                        entry.operation().code(),
                        entry.permissionType().code()));
    }

    private static String keyOf(QuotaEntity entity) {
        return Json.of(
                List.of(
                        "quota",
                        keyOf(entity.user()),
                        keyOf(entity.clientId()),
                        keyOf(entity.ip())));
    }

    private static List<@Nullable String> keyOf(@Nullable Name name) {
        return name == null ? List.of() : Arrays.asList(new @Nullable String[] {name.value()});
    }
}
