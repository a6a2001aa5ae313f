package io.moldau.broker.link.schema;

import io.moldau.metadata.schema.Contexts;
import io.moldau.metadata.schema.SchemaId;
import io.moldau.metadata.schema.SchemasImage;
import io.moldau.metadata.schema.SubjectImage.Version;
import io.moldau.metadata.schema.SubjectVersion;
import io.moldau.proto.link.CopiedSchemas;
import io.moldau.proto.link.SubjectEdit;
import io.moldau.proto.registry.SchemaContext;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Orders the changes that make the local registry equal to the peer's, so that a command may end
/// after any of them:
///
/// 1. Versions whose number or ID has another schema in the peer are removed, with their referrers.
/// 2. Versions are added, each after those that it refers to.
/// 3. The other versions that the peer lacks are removed, each after its referrers. A schema that
///    moves to another subject therefore exists all the time.
/// 4. Settings and contexts follow.
@NullMarked
final class CopyPlan {
    private static final int VERSION_BYTES = 32;

    private final PeerRegistry peer;
    private final SchemasImage local;
    private final Set<SubjectVersion> removed = new HashSet<>();

    /// Whether a version of the peer exists after step 2.
    private final Map<SubjectVersion, Boolean> copied = new HashMap<>();

    private final Set<SchemaId> addedIds = new HashSet<>();
    private final List<CopiedSchemas.Builder> parts = new ArrayList<>();
    private long partBytes;
    private SubjectEdit.@Nullable Builder edit;

    private CopyPlan(PeerRegistry peer) {
        this.peer = peer;
        this.local = peer.local;
    }

    /// Returns the commands without their revisions.
    static List<CopiedSchemas.Builder> of(PeerRegistry peer) {
        var plan = new CopyPlan(peer);
        var names = new TreeSet<>(peer.changed.keySet());
        names.forEach(plan::removeConflicts);
        plan.removed.forEach(version -> names.add(version.subject()));
        for (var name : names) {
            peer.subject(name).versions().forEach(each -> plan.copy(nameOf(name, each)));
        }
        for (var name : names) {
            peer.local
                    .subject(name)
                    .versions()
                    .forEach(each -> plan.removeUnused(nameOf(name, each)));
        }
        peer.changed.keySet().forEach(plan::copySettings);
        return plan.parts;
    }

    private static SubjectVersion nameOf(String subject, Version version) {
        return new SubjectVersion(subject, version.number());
    }

    private void removeConflicts(String subject) {
        for (var version : peer.subject(subject).versions()) {
            var own = local.subject(subject).version(version.number());
            if (own != null && own.schemaId() != version.schemaId()) {
                remove(nameOf(subject, own));
            }
            if (peer.hasOwn(version.key())) {
                local.uses().get(version.key()).forEach(this::remove);
            }
        }
    }

    private void remove(SubjectVersion name) {
        if (removed.add(name)) {
            local.versionsReferringTo(name, true).forEach(this::remove);
            if (edit != null && edit.getVersionsCount() > 0) {
                edit = null;
            }
            editOf(name.subject(), VERSION_BYTES).addRemoved(name.version());
        }
    }

    /// Returns false if the version is left for the next pass, because the peer has changed.
    private boolean copy(SubjectVersion name) {
        var known = copied.putIfAbsent(name, false);
        if (known != null) {
            return known;
        }
        var subject = peer.subject(name.subject());
        var version = subject.version(name.version());
        var schema = version == null ? null : peer.consistentSchema(name.subject(), version);
        if (version == null
                || schema == null
                || !schema.references().stream().allMatch(each -> copy(each.target()))) {
            return false;
        }
        if (removed.contains(name) || !version.equals(local.version(name))) {
            var proto = hasSchema(version.key()) ? null : schema.toProto();
            var added =
                    editOf(
                            name.subject(),
                            VERSION_BYTES + (proto == null ? 0 : proto.getSerializedSize()));
            if (proto != null) {
                added.addSchemas(proto);
            }
            addedIds.add(version.key());
            added.addVersionsBuilder()
                    .setNumber(version.number())
                    .setSchemaId(version.schemaId())
                    .setDeleted(version.deleted())
                    .setTimeMs(version.timeMs());
        }
        copied.put(name, true);
        return true;
    }

    private boolean hasSchema(SchemaId key) {
        return addedIds.contains(key) || !removed.containsAll(local.uses().get(key));
    }

    private void removeUnused(SubjectVersion name) {
        if (isUnused(name, new HashSet<>())) {
            remove(name);
        }
    }

    /// Returns true if the peer has neither the version nor one that refers to it.
    private boolean isUnused(SubjectVersion name, Set<SubjectVersion> visited) {
        return removed.contains(name)
                || !visited.add(name)
                || (peer.subject(name.subject()).version(name.version()) == null
                        && local.versionsReferringTo(name, true).stream()
                                .allMatch(referrer -> isUnused(referrer, visited)));
    }

    private void copySettings(String name) {
        var settings = peer.subject(name).settings();
        if (!settings.equals(local.subject(name).settings())) {
            editOf(name, settings.getSerializedSize()).setSettings(settings);
        }
        if (Contexts.isContext(name)) {
            var item = Objects.requireNonNull(peer.changed.get(name));
            var context =
                    item.hasContext()
                            ? item.getContext()
                            : SchemaContext.newBuilder().setPrefix(name).setIsDeleted(true).build();
            partFor(context.getSerializedSize()).addContexts(context);
        }
    }

    /// Consecutive changes of a subject share an edit, because each edit copies its versions.
    private SubjectEdit.Builder editOf(String subject, long bytes) {
        var part = partFor(bytes + subject.length());
        if (edit == null || !edit.getSubject().equals(subject)) {
            edit = part.addEditsBuilder().setSubject(subject);
        }
        return edit;
    }

    private CopiedSchemas.Builder partFor(long bytes) {
        if (parts.isEmpty() || partBytes > SchemaOperations.PAGE_BYTES) {
            parts.add(CopiedSchemas.newBuilder());
            partBytes = 0;
            edit = null;
        }
        partBytes += bytes;
        return parts.getLast();
    }
}
