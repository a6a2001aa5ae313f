package io.moldau.broker.link.sync;

import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.source.SourceAccess;
import io.moldau.broker.link.source.SourceCluster;
import io.moldau.metadata.link.Links;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.LinkChange;
import io.moldau.proto.link.LinkedTopic;
import io.moldau.proto.link.SetFenced;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.errors.AuthorizationException;

/// Denies writes to topics of the source with ACLs. The link records each ACL before it creates it,
/// so any controller can remove it again. An equal ACL that existed before is left alone.
///
/// The source cannot reject the request of a deposed controller. Each request is therefore followed
/// by a look at the current metadata, and is undone if a later decision contradicts it. If the
/// sender does not get that far, the controller [repairs][#repair] the fence.
final class SourceFence {
    private SourceFence() {}

    static void create(LinkContext link, SourceCluster source, List<LinkedTopic> topics)
            throws LinkException {
        var existing = aclsOf(source, "fence the source");
        // These may be the result of a late request, and then belong to the link.
        SourceWrites.pending(link)
                .getFencesList()
                .forEach(name -> existing.remove(SourceAccess.fenceOf(name)));
        var names =
                topics.stream()
                        .map(LinkedTopic::getName)
                        .filter(name -> !existing.contains(SourceAccess.fenceOf(name)))
                        .toList();
        if (!names.isEmpty()) {
            SourceWrites.run(
                    link,
                    names,
                    () -> {
                        record(link, names, true);
                        try {
                            write(source, names, true);
                        } finally {
                            undoIfLate(link, source, names, true);
                        }
                    });
        }
    }

    private static Set<AclBinding> aclsOf(SourceCluster source, String action)
            throws LinkException {
        return new HashSet<>(
                source.get(source.admin().describeAcls(AclBindingFilter.ANY).values(), action));
    }

    /// Corrects the fences that a request without a response may have changed.
    static void repair(LinkContext link, SourceCluster source) throws LinkException {
        var pending = SourceWrites.pending(link);
        if (pending.getFencesCount() == 0) {
            return;
        }
        long startMs = link.clock().wallMs();
        var existing = aclsOf(source, "check the ACLs that deny writes in the source");
        for (boolean denies : List.of(true, false)) {
            var wrong =
                    pending.getFencesList().stream()
                            .filter(name -> existing.contains(SourceAccess.fenceOf(name)) == denies)
                            .filter(name -> isContradicted(link, name, denies))
                            .toList();
            if (!wrong.isEmpty()) {
                SourceWrites.run(link, wrong, () -> undoIfLate(link, source, wrong, denies));
            }
        }
        if (pending.getNodeIdsCount() == 0 && startMs >= pending.getCheckUntilMs()) {
            link.apply(LinkChange.newBuilder().setFencesCheckedMs(startMs));
        }
    }

    /// Returns the fenced topics to which the source must accept writes: those whose promotion was
    /// rolled back, and the reversed ones.
    static List<String> obsolete(LinkContext link) {
        var current = link.link();
        return link.topics().stream()
                .filter(LinkedTopic::getFenced)
                .filter(topic -> current != null && mustAcceptWrites(current, topic))
                .map(LinkedTopic::getName)
                .toList();
    }

    private static boolean mustAcceptWrites(Link current, LinkedTopic topic) {
        return Links.movesToSource(topic)
                || (Links.isCopy(topic) && !Links.isInCutover(current, topic));
    }

    /// Reads the latest metadata first, because a deposed controller must not remove the ACLs of a
    /// later cutover.
    static void removeObsolete(LinkContext link, SourceCluster source) throws LinkException {
        if (!obsolete(link).isEmpty()) {
            link.awaitCurrentImage();
            remove(link, source, () -> obsolete(link));
        }
    }

    /// @param removable returns the topics whose ACLs may be removed, according to the latest image
    static void remove(LinkContext link, SourceCluster source, Supplier<List<String>> removable)
            throws LinkException {
        var names = removable.get();
        if (!names.isEmpty()) {
            SourceWrites.run(link, names, () -> remove(link, source, names, removable));
        }
    }

    private static void remove(
            LinkContext link,
            SourceCluster source,
            List<String> names,
            Supplier<List<String>> removable)
            throws LinkException {
        try {
            write(source, names, false);
        } catch (LinkException failure) {
            // The request may have arrived all the same.
            link.awaitCurrentImage();
            var stillRemovable = Set.copyOf(removable.get());
            undoIfLate(
                    link,
                    source,
                    names.stream().filter(name -> !stillRemovable.contains(name)).toList(),
                    false);
            throw failure;
        }
        try {
            link.awaitCurrentImage();
            var removed = removable.get().stream().filter(Set.copyOf(names)::contains).toList();
            if (!removed.isEmpty()) {
                record(link, removed, false);
            }
        } finally {
            undoIfLate(link, source, names, false);
        }
    }

    /// A correction can be late too, so each is checked like the request before it.
    private static void undoIfLate(
            LinkContext link, SourceCluster source, List<String> names, boolean denies)
            throws LinkException {
        link.awaitCurrentImage();
        var late = names.stream().filter(name -> isContradicted(link, name, denies)).toList();
        if (!late.isEmpty()) {
            write(source, late, !denies);
            undoIfLate(link, source, late, !denies);
        }
    }

    /// The metadata says nothing about a topic or a link that was deleted.
    private static boolean isContradicted(LinkContext link, String name, boolean denies) {
        var links = link.image().links();
        var current = links.link(link.name());
        var topic = links.topic(name);
        return current != null
                && topic != null
                && topic.getLink().equals(link.name())
                && topic.getState() != LinkedTopic.State.DELETED
                && denies != (topic.getFenced() && !mustAcceptWrites(current, topic));
    }

    private static void write(SourceCluster source, List<String> names, boolean denies)
            throws LinkException {
        var acls = names.stream().map(SourceAccess::fenceOf).toList();
        if (denies) {
            source.get(
                    source.admin().createAcls(acls).all(),
                    "fence the source, which needs Alter on its cluster");
        } else {
            var action = "remove the ACLs that deny writes in the source";
            var deleted =
                    source.admin()
                            .deleteAcls(acls.stream().map(AclBinding::toFilter).toList())
                            .all();
            // A user that was not allowed to create them may not delete them either.
            if (!(SourceCluster.attempt(deleted).failure() instanceof AuthorizationException)
                    || acls.stream().anyMatch(aclsOf(source, action)::contains)) {
                source.get(deleted, action);
            }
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
