package io.moldau.broker.link.sync;

import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.source.SourceAccess;
import io.moldau.broker.link.source.SourceCluster;
import io.moldau.metadata.link.Links;
import io.moldau.proto.link.LinkChange;
import io.moldau.proto.link.LinkedTopic;
import io.moldau.proto.link.SetFenced;
import java.util.HashSet;
import java.util.List;
import org.apache.kafka.common.acl.AclBindingFilter;

/// Denies writes to topics of the source with ACLs. The link records each ACL before it creates it,
/// so any controller can remove it again. An equal ACL that existed before is left alone.
final class SourceFence {
    private SourceFence() {}

    static void create(LinkContext link, SourceCluster source, List<LinkedTopic> topics)
            throws LinkException {
        var existing =
                new HashSet<>(
                        source.get(
                                source.admin().describeAcls(AclBindingFilter.ANY).values(),
                                "fence the source"));
        var names =
                topics.stream()
                        .map(LinkedTopic::getName)
                        .filter(name -> !existing.contains(SourceAccess.fenceOf(name)))
                        .toList();
        if (!names.isEmpty()) {
            record(link, names, true);
            var acls = names.stream().map(SourceAccess::fenceOf).toList();
            source.get(
                    source.admin().createAcls(acls).all(),
                    "fence the source, which needs Alter on its cluster");
        }
    }

    /// Returns the fenced topics to which the source must accept writes: those whose promotion was
    /// rolled back, and the reversed ones.
    static List<String> obsolete(LinkContext link) {
        var current = link.link();
        return link.topics().stream()
                .filter(LinkedTopic::getFenced)
                .filter(topic ->
                        Links.isReversed(topic)
                                || (Links.isCopy(topic)
                                        && current != null
                                        && !Links.isInCutover(current, topic)))
                .map(LinkedTopic::getName)
                .toList();
    }

    /// Reads the latest metadata first, because a deposed controller must not remove the ACLs of a
    /// later cutover.
    static void removeObsolete(LinkContext link, SourceCluster source) throws LinkException {
        if (!obsolete(link).isEmpty()) {
            link.awaitCurrentImage();
            remove(link, source, obsolete(link));
        }
    }

    static void remove(LinkContext link, SourceCluster source, List<String> names)
            throws LinkException {
        if (!names.isEmpty()) {
            var filters =
                    names.stream().map(name -> SourceAccess.fenceOf(name).toFilter()).toList();
            source.get(
                    source.admin().deleteAcls(filters).all(),
                    "remove the ACLs that deny writes in the source");
            record(link, names, false);
        }
    }

    private static void record(LinkContext link, List<String> names, boolean fenced)
            throws LinkException {
        link.apply(
                LinkChange.newBuilder()
                        .setSetFenced(
                                SetFenced.newBuilder().addAllTopics(names).setFenced(fenced)));
    }
}
