package io.moldau.broker.link.schema;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.SettingSources;
import io.moldau.broker.group.InMemoryMetadataStore;
import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.report.Comparisons;
import io.moldau.broker.link.report.Findings;
import io.moldau.broker.pair.WriteGate;
import io.moldau.env.ManualClock;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.schema.Contexts;
import io.moldau.metadata.schema.SchemaId;
import io.moldau.metadata.schema.SchemasImage;
import io.moldau.metadata.schema.StoredSchema;
import io.moldau.metadata.schema.SubjectVersion;
import io.moldau.proto.link.CreateLink;
import io.moldau.proto.link.Handover;
import io.moldau.proto.link.LinkChange;
import io.moldau.proto.link.Pair;
import io.moldau.proto.link.PairChange;
import io.moldau.proto.link.PairRole;
import io.moldau.proto.link.PairState;
import io.moldau.proto.link.Subject;
import io.moldau.proto.registry.AddVersion;
import io.moldau.proto.registry.Contract;
import io.moldau.proto.registry.DeleteVersions;
import io.moldau.proto.registry.RegistryChange;
import io.moldau.proto.registry.SchemaType;
import io.moldau.proto.registry.Settings;
import io.moldau.proto.registry.SubjectChange;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The metadata of one cluster of a pair, without a node. Its schemas are any texts.
final class RegistryCluster {
    private static final PairChange.Step STEP = PairChange.Step.getDefaultInstance();

    final InMemoryMetadataStore store = new InMemoryMetadataStore();
    final LinkContext link;

    /// The requests that this cluster has served, and the size of them and their responses.
    int calls;

    long bytes;

    /// Runs before this cluster serves a request.
    Runnable beforeCall = () -> {};

    RegistryCluster(String id, String peerId, PairRole role) throws LinkException {
        var clock = new ManualClock();
        link =
                new LinkContext(
                        "dr",
                        1,
                        store,
                        store::submit,
                        () -> BrokerConfig.load(SettingSources.of(Map.of())),
                        clock,
                        new WriteGate(clock));
        store.apply(new MetadataCommand.SetClusterId(id));
        store.apply(new MetadataCommand.RaiseFeatureLevel(id, FeatureLevel.NEWEST));
        var own = PairState.newBuilder().setPairId("pair").setRole(role);
        var create = CreateLink.newBuilder().setSourceClusterId(peerId);
        link.apply(
                LinkChange.newBuilder().setCreate(create.setPair(Pair.newBuilder().setOwn(own))));
    }

    SchemasImage registry() {
        return store.image().schemas();
    }

    private SchemaPeer peer(RegistryCluster other) {
        return builder -> {
            other.beforeCall.run();
            other.link.observe(state());
            var request = builder.build();
            var response = new SchemaOperations(other.link).handle(request);
            other.calls++;
            other.bytes += request.getSerializedSize() + response.getSerializedSize();
            link.observe(other.state());
            return response;
        };
    }

    List<String> syncFrom(RegistryCluster primary) throws LinkException {
        return SchemaSync.run(link, peer(primary));
    }

    List<String> lostIn(RegistryCluster primary) throws LinkException {
        return SchemaSync.lost(link, peer(primary));
    }

    List<String> differencesFrom(RegistryCluster other) throws LinkException {
        var report = Comparisons.begin(0, 0);
        SchemaComparison.comparePair(link, peer(other), new Findings(report, Subject.SCHEMAS));
        return report.getChecks(Comparisons.SUBJECTS.indexOf(Subject.SCHEMAS)).getDifferencesList();
    }

    private PairState state() {
        return link.link().getPair().getOwn();
    }

    private void change(PairChange.Builder change) throws LinkException {
        link.apply(link.link(), change);
    }

    void promote() throws LinkException {
        change(PairChange.newBuilder().setBeginPromotion(STEP));
        change(PairChange.newBuilder().setEndPromotion(STEP));
    }

    void beginFailback(RegistryCluster primary) throws LinkException {
        link.observe(primary.state());
        change(PairChange.newBuilder().setBeginFailback(STEP));
    }

    void endFailback() throws LinkException {
        change(PairChange.newBuilder().setEndFailback(STEP));
    }

    void handOverTo(RegistryCluster standby) throws LinkException {
        change(PairChange.newBuilder().setBeginHandover(Handover.newBuilder().setId(1)));
        change(PairChange.newBuilder().setFreeze(1));
        change(PairChange.newBuilder().setHandOver(1));
        standby.link.observe(state());
    }

    SchemaId add(String subject, String text, SubjectVersion... targets) {
        var outcome = register(subject, text, null, targets);
        assertThat(outcome).isInstanceOf(Outcome.SchemaRegistered.class);
        return ((Outcome.SchemaRegistered) outcome).schema().key();
    }

    /// @param id null to let the registry assign it
    Outcome register(String subject, String text, @Nullable Integer id, SubjectVersion... targets) {
        var references =
                Arrays.stream(targets)
                        .map(target -> new StoredSchema.Reference(target.subject(), target))
                        .toList();
        var digest = UUID.nameUUIDFromBytes((text + references).getBytes(StandardCharsets.UTF_8));
        var schema =
                new StoredSchema(
                        Contexts.of(subject),
                        id == null ? 0 : id,
                        SchemaType.AVRO,
                        text,
                        references,
                        Contract.getDefaultInstance(),
                        digest,
                        digest,
                        digest);
        var versions = registry().subject(subject).versions();
        var add =
                AddVersion.newBuilder()
                        .setSchema(schema.toProto())
                        .setKeepsId(id != null)
                        .setNumber(versions.isEmpty() ? 1 : versions.getLast().number() + 1);
        Arrays.stream(targets)
                .forEach(each -> add.addReferencedIds(registry().version(each).schemaId()));
        return change(subject, SubjectChange.newBuilder().setAdd(add));
    }

    Outcome delete(SubjectVersion version, boolean isPermanent) {
        var delete = DeleteVersions.newBuilder().addNumbers(version.version());
        return change(
                version.subject(),
                SubjectChange.newBuilder().setDelete(delete.setPermanent(isPermanent)));
    }

    Outcome set(String subject, Settings.Builder settings) {
        return change(subject, SubjectChange.newBuilder().setSettings(settings));
    }

    private Outcome change(String subject, SubjectChange.Builder change) {
        change.setSubject(subject)
                .setRevision(registry().subject(subject).revision())
                .setGlobalRevision(registry().subject(Contexts.of(subject)).revision())
                .setRootRevision(registry().subject(Contexts.ROOT).revision());
        return change(RegistryChange.newBuilder().setSubject(change));
    }

    Outcome change(RegistryChange.Builder change) {
        return store.submit(new MetadataCommand.ChangeRegistry(change.build())).join();
    }

    /// Returns the text of a schema with those that it refers to, or null if the ID is unknown.
    @Nullable String decoding(SchemaId id) {
        var schema = registry().schemas().get(id);
        return schema == null
                ? null
                : schema.text()
                        + schema.references().stream()
                                .map(each -> decoding(registry().version(each.target()).key()))
                                .toList();
    }
}
