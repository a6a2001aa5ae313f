package io.moldau.broker.link.compare;

import static io.moldau.broker.text.NameLists.summary;

import io.moldau.broker.link.common.TopicAcls;
import io.moldau.broker.link.report.Findings;
import io.moldau.broker.link.source.AccessFindings;
import io.moldau.broker.link.source.SourceAccess;
import io.moldau.broker.setting.Authorizers;
import io.moldau.metadata.QuotaEntity;
import io.moldau.metadata.QuotaKey;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.acl.AclBinding;
import org.jspecify.annotations.Nullable;

/// Compares the ACLs, the quotas and the SCRAM users, whoever created them.
record AccessComparison(Scope scope) {
    /// @param there null if the source has no authorizer
    void compareAcls(@Nullable Set<AclBinding> there, Findings findings) {
        boolean isEnforced = scope.link().settings().get().hasAuthorizer();
        if (there == null) {
            if (isEnforced) {
                findings.differs("authorizer", "here", "only this cluster has an authorizer");
            }
            return;
        }
        if (!isEnforced && scope.source().config().settings().getAllowsWeakerProtection()) {
            findings.note(
                    "as --allow-weaker-protection permits, this cluster does not enforce ACLs");
        } else if (!isEnforced) {
            findings.differs(
                    "authorizer",
                    "source",
                    "this cluster does not enforce ACLs; set " + Authorizers.SETTING);
        }
        var here = scope.link().image().acls();
        var all = new HashSet<>(there);
        here.forEach(all::add);
        for (var acl : relevant(all)) {
            findings.compared();
            if (here.contains(acl) != there.contains(acl)) {
                AccessFindings.reportAcl(acl, here.contains(acl), findings);
            } else if (acl.equals(SourceAccess.fenceOf(acl.pattern().name()))) {
                reportFence(acl.pattern().name(), findings);
            }
        }
    }

    /// The ACLs are equal, but no producer could use the topic after a cutover.
    private void reportFence(String topic, Findings findings) {
        var text =
                "both clusters deny all writes to %s, as after --fence-source of a deleted link"
                        .formatted(topic);
        if (scope.hasLink() && scope.topics().containsKey(topic)) {
            findings.differs(
                    "fence",
                    topic,
                    text + "; to allow them, run " + SourceAccess.fenceRemoval(topic));
        } else {
            findings.note(text);
        }
    }

    /// Omits the ACLs that concern only the clients of other topics.
    private List<AclBinding> relevant(Set<AclBinding> all) {
        var selected = new TopicAcls(scope.topics().keySet(), all);
        var others = new TopicAcls(scope.otherTopics(), all);
        return all.stream()
                .filter(acl ->
                        selected.contains(acl)
                                || TopicAcls.isAdministrative(acl)
                                || (!others.contains(acl)
                                        && (!TopicAcls.isForOneTopic(acl)
                                                || isFutureTopic(acl.pattern().name()))))
                .toList();
    }

    private boolean isFutureTopic(String name) {
        return scope.selects().test(name) && scope.link().image().links().topic(name) == null;
    }

    void compareQuotas(Map<QuotaEntity, Map<QuotaKey, Double>> there, Findings findings) {
        AccessFindings.compareQuotas(scope.link().image().quotas(), there, findings);
    }

    /// The cluster to which the clients move needs every credential of the other one.
    void compareUsers(Map<String, Set<ScramMechanism>> there, Findings findings) {
        var here = new TreeMap<String, Set<ScramMechanism>>();
        boolean toSource = scope.movesToSource();
        for (var user : scope.link().image().users().values()) {
            // The administrators of this cluster do not move.
            if (!toSource || !user.admin()) {
                here.put(user.name(), user.credentials().keySet());
            }
        }
        var origin = toSource ? here : there;
        var destination = toSource ? there : here;
        origin.forEach((name, mechanisms) -> {
            findings.compared();
            for (var mechanism : new TreeSet<>(mechanisms)) {
                if (!destination.getOrDefault(name, Set.of()).contains(mechanism)) {
                    findings.differs(
                            "missing",
                            name,
                            "%s has no %s credential %s"
                                    .formatted(
                                            name,
                                            mechanism.mechanismName(),
                                            toSource
                                                    ? "in the source"
                                                    : "here; create it with 'moldau users add'"));
                }
            }
        });
        var extra =
                destination.keySet().stream().filter(name -> !origin.containsKey(name)).toList();
        if (!extra.isEmpty() && !toSource) {
            findings.note("only this cluster has " + summary(extra));
        }
        if (!origin.isEmpty()) {
            findings.note("the protocol does not reveal whether the passwords are the same");
        }
    }
}
