package io.moldau.broker.link.state;

import static io.moldau.broker.text.NameLists.summary;

import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.peer.PeerClient;
import io.moldau.broker.link.report.Acceptance;
import io.moldau.broker.link.report.Findings;
import io.moldau.broker.link.source.AccessFindings;
import io.moldau.broker.link.source.TopicConfigs;
import io.moldau.proto.link.Comparison;
import io.moldau.proto.link.CopiedState;
import io.moldau.proto.link.Subject;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.common.config.TopicConfig;
import org.jspecify.annotations.NullMarked;

/// Compares the topics, settings, ACLs, quotas and users of a pair with one request, in any role.
/// The findings never contain keys.
@NullMarked
public final class StateComparison {
    public static final List<Subject> SUBJECTS =
            List.of(Subject.TOPICS, Subject.SETTINGS, Subject.ACLS, Subject.QUOTAS, Subject.USERS);

    private final LinkContext link;
    private final ClusterState here;
    private final ReceivedState peer;
    private final ClusterState there;
    private final Comparison.Builder report;

    private StateComparison(LinkContext link, ReceivedState peer, Comparison.Builder report)
            throws LinkException {
        this.link = link;
        this.here = ClusterState.of(link);
        this.peer = peer;
        this.there = peer.state();
        this.report = report;
    }

    /// Adds the findings for [#SUBJECTS].
    ///
    /// @param selects matches the names of the topics to compare
    public static void run(
            LinkContext link,
            PeerClient peer,
            Predicate<String> selects,
            Comparison.Builder report) {
        try {
            var comparison = new StateComparison(link, new StateReader(link).read(peer), report);
            comparison.compareTopics(selects);
            comparison.compareResources();
            comparison.compareAcls();
            AccessFindings.compareQuotas(
                    comparison.here.quotas(),
                    comparison.there.quotas(),
                    new Findings(report, Subject.QUOTAS));
            comparison.compareUsers();
        } catch (LinkException e) {
            SUBJECTS.forEach(subject ->
                    new Findings(report, subject).unchecked("all", String.valueOf(e.getMessage())));
        }
    }

    /// Names what a pair does not copy, as far as the clusters have it.
    static List<String> notCopied(ClusterState here, ClusterState there) {
        var notes = new ArrayList<String>();
        BrokerSettings.differences(here.brokers(), there.brokers())
                .forEach(difference ->
                        notes.add("broker settings are not copied, and " + difference));
        int tokens =
                Math.max(
                        here.brokers().getDelegationTokens(),
                        there.brokers().getDelegationTokens());
        if (tokens > 0) {
            notes.add(
                    "delegation tokens are not copied, and each works only in its own cluster; this one has %s and the other %s"
                            .formatted(
                                    here.brokers().getDelegationTokens(),
                                    there.brokers().getDelegationTokens()));
        }
        if (here.brokers().getHasAuthorizerPlugin() || there.brokers().getHasAuthorizerPlugin()) {
            notes.add("the rules of an authorizer plug-in are neither copied nor compared");
        }
        if (here.brokers().getHasStore() != there.brokers().getHasStore()) {
            notes.add(
                    "only %s has an object store, so the settings for tiered storage are not copied"
                            .formatted(AccessFindings.sideOf(here.brokers().getHasStore())));
        }
        return notes;
    }

    private void compareTopics(Predicate<String> selects) {
        var findings = new Findings(report, Subject.TOPICS);
        var topicsByNote = new TreeMap<String, List<String>>();
        for (var name : union(here.topics().keySet(), there.topics().keySet())) {
            if (!selects.test(name)) {
                continue;
            }
            findings.compared();
            var topic = here.topics().get(name);
            var other = topic == null ? null : there.counterpartOf(topic);
            var linked = link.image().links().topic(name);
            if (topic == null) {
                findings.differs(Acceptance.MISSING_TOPIC, name, name + " is only in the source");
            } else if (!there.topics().containsKey(name)) {
                findings.differs("deleted", name, name + " does not exist in the source");
            } else if (other == null) {
                findings.differs(
                        "recreated", name, name + " was deleted and created again in one cluster");
            } else {
                if (topic.getPartitionCount() != other.getPartitionCount()) {
                    findings.differs(
                            "partitions",
                            name,
                            "%s has %s partitions here and %s in the source"
                                    .formatted(
                                            name,
                                            topic.getPartitionCount(),
                                            other.getPartitionCount()));
                } else if (linked != null && !linked.getFailure().isEmpty()) {
                    findings.differs(
                            "failed",
                            name,
                            "%s has failed: %s".formatted(name, linked.getFailure()));
                }
                compareSettings(
                        topic,
                        other,
                        note ->
                                topicsByNote
                                        .computeIfAbsent(note, _ -> new ArrayList<>())
                                        .add(name));
            }
        }
        var settings = new Findings(report, Subject.SETTINGS);
        notCopied(here, there).forEach(settings::note);
        topicsByNote.forEach((note, names) -> settings.note(summary(names) + ": " + note));
    }

    private void compareSettings(
            CopiedState.Topic topic, CopiedState.Topic other, Consumer<String> note) {
        var findings = new Findings(report, Subject.SETTINGS);
        findings.compared();
        var values = TopicOverrides.effectiveValues(topic, here.brokers());
        var others = TopicOverrides.effectiveValues(other, there.brokers());
        boolean derivesMinIsr =
                !values.containsKey(TopicConfigs.MIN_ISR)
                        || !others.containsKey(TopicConfigs.MIN_ISR);
        values.putIfAbsent(TopicConfigs.MIN_ISR, TopicOverrides.derivedMinIsr(topic));
        others.putIfAbsent(TopicConfigs.MIN_ISR, TopicOverrides.derivedMinIsr(other));
        boolean isTiered =
                TopicOverrides.isSet(TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG, values);
        boolean isOtherTiered =
                TopicOverrides.isSet(TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG, others);
        if (isTiered != isOtherTiered) {
            note.accept("tiered only in " + AccessFindings.sideOf(isTiered));
        }
        int minIsr = Integer.parseInt(others.getOrDefault(TopicConfigs.MIN_ISR, "1").trim());
        int factor = topic.getReplicationFactor();
        if (factor < other.getReplicationFactor()) {
            var text =
                    "the replication factor is %s here and %s in the source, whose min.insync.replicas is %s"
                            .formatted(factor, other.getReplicationFactor(), minIsr);
            if (factor < minIsr) {
                findings.differs(
                        "replication.factor", topic.getName(), topic.getName() + ": " + text);
            } else {
                note.accept(text);
            }
        }
        for (var name : union(values.keySet(), others.keySet())) {
            var value = values.getOrDefault(name, "not supported");
            var otherValue = others.getOrDefault(name, "not supported");
            if (value.equals(otherValue)
                    || (TopicConfigs.isForTieredStorage(name) && !(isTiered && isOtherTiered))) {
                continue;
            }
            var text = "%s is %s here and %s in the source".formatted(name, value, otherValue);
            // Each cluster derives that value from its own replicas.
            if (name.equals(TopicConfigs.MIN_ISR)
                    && derivesMinIsr
                    && factor != other.getReplicationFactor()) {
                note.accept(text);
            } else {
                findings.differs(name, topic.getName(), topic.getName() + ": " + text);
            }
        }
    }

    private void compareResources() {
        var findings = new Findings(report, Subject.SETTINGS);
        var resources = new HashSet<>(here.resources().keySet());
        resources.addAll(there.resources().keySet());
        for (var resource : resources) {
            findings.compared();
            var values = here.resources().getOrDefault(resource, Map.of());
            var others = there.resources().getOrDefault(resource, Map.of());
            for (var name : union(values.keySet(), others.keySet())) {
                if (!Objects.equals(values.get(name), others.get(name))) {
                    findings.differs(
                            name,
                            resource.name(),
                            "%s: %s is %s here and %s in the source"
                                    .formatted(
                                            ClusterState.describe(resource),
                                            name,
                                            values.getOrDefault(name, "not set"),
                                            others.getOrDefault(name, "not set")));
                }
            }
        }
    }

    private void compareAcls() throws LinkException {
        var findings = new Findings(report, Subject.ACLS);
        var exposure = PairProtection.exposure(here.brokers(), there);
        if (exposure.isPresent() && link.requireLink().getSettings().getAllowsWeakerProtection()) {
            findings.note("as --allow-weaker-protection permits, " + exposure.get());
        } else if (exposure.isPresent()) {
            findings.differs(
                    "protection", "weaker", "one cluster has less protection: " + exposure.get());
        }
        var all = new HashSet<>(here.acls());
        all.addAll(there.acls());
        for (var acl : all) {
            findings.compared();
            if (here.acls().contains(acl) != there.acls().contains(acl)) {
                AccessFindings.reportAcl(acl, here.acls().contains(acl), findings);
            }
        }
    }

    private void compareUsers() {
        var findings = new Findings(report, Subject.USERS);
        if (!peer.hasKeys()) {
            findings.unchecked(
                    "passwords", "the passwords are not compared: " + peer.keysProblem());
        }
        for (var name : union(here.users().keySet(), there.users().keySet())) {
            findings.compared();
            var user = here.users().get(name);
            var other = there.users().get(name);
            if (user == null || other == null) {
                findings.differs(
                        user == null ? "missing" : "only-here",
                        name,
                        "only %s has the user %s"
                                .formatted(AccessFindings.sideOf(user != null), name));
            } else if (user.admin() != other.admin()) {
                findings.differs(
                        "admin",
                        name,
                        "%s is an administrator only in %s"
                                .formatted(name, AccessFindings.sideOf(user.admin())));
            } else if (peer.hasKeys() && !user.equals(other)) {
                findings.differs("password", name, name + " has different credentials");
            }
        }
    }

    private static Set<String> union(Set<String> first, Set<String> second) {
        var all = new TreeSet<>(first);
        all.addAll(second);
        return all;
    }
}
