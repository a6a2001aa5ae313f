package io.moldau.metadata.schema.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.ImportImage;
import io.moldau.metadata.ImportOffer;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.codec.SnapshotCodec;
import io.moldau.metadata.decision.ClusterRecovery;
import io.moldau.metadata.machine.MetadataMachine;
import io.moldau.metadata.machine.MetadataState;
import io.moldau.metadata.schema.Contexts;
import io.moldau.metadata.schema.IdRanges;
import io.moldau.metadata.schema.SchemasImage;
import io.moldau.metadata.schema.StoredSchema;
import io.moldau.metadata.schema.SubjectVersion;
import io.moldau.proto.link.CreateLink;
import io.moldau.proto.link.LinkChange;
import io.moldau.proto.registry.AddVersion;
import io.moldau.proto.registry.Association;
import io.moldau.proto.registry.Compatibility;
import io.moldau.proto.registry.Contract;
import io.moldau.proto.registry.DeleteVersions;
import io.moldau.proto.registry.Mode;
import io.moldau.proto.registry.RegistryChange;
import io.moldau.proto.registry.SchemaType;
import io.moldau.proto.registry.Settings;
import io.moldau.proto.registry.SubjectChange;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/// The races between nodes, whose checks have seen the same state.
class RegistryDecisionsTest {
    private ClusterImage image =
            new ImageEdit(ClusterImage.empty()).featureLevel(FeatureLevel.NEWEST).build();

    private SubjectChange.Builder checked(String subject) {
        return SubjectChange.newBuilder()
                .setSubject(subject)
                .setRevision(image.schemas().subject(subject).revision())
                .setGlobalRevision(image.schemas().subject(Contexts.of(subject)).revision())
                .setRootRevision(image.schemas().subject(Contexts.ROOT).revision());
    }

    private SubjectChange.Builder add(String subject, String text, SubjectVersion... references) {
        var digest = UUID.nameUUIDFromBytes(text.getBytes(UTF_8));
        var schema =
                new StoredSchema(
                        Contexts.of(subject),
                        0,
                        SchemaType.AVRO,
                        text,
                        Stream.of(references)
                                .map(each -> new StoredSchema.Reference("name", each))
                                .toList(),
                        Contract.getDefaultInstance(),
                        digest,
                        digest,
                        digest);
        return checked(subject)
                .setAdd(
                        AddVersion.newBuilder()
                                .setSchema(schema.toProto())
                                .setNumber(image.schemas().subject(subject).versions().size() + 1)
                                .addAllReferencedIds(
                                        Stream.of(references)
                                                .map(each ->
                                                        image.schemas().version(each).schemaId())
                                                .toList()));
    }

    private SubjectChange.Builder delete(String subject, boolean isPermanent) {
        return checked(subject)
                .setDelete(DeleteVersions.newBuilder().addNumbers(1).setPermanent(isPermanent));
    }

    /// Returns the ID of a new version, the error, or `NONE`.
    private Object apply(SubjectChange.Builder change) {
        var decision =
                MetadataMachine.decide(
                        new MetadataCommand.ChangeRegistry(
                                RegistryChange.newBuilder().setSubject(change).build()),
                        image);
        image = decision.image();
        return switch (decision.outcome()) {
            case Outcome.SchemaRegistered(var schema) -> schema.id();
            case Outcome.Rejected rejected -> rejected.error();
            default -> Errors.NONE;
        };
    }

    @Test
    void concurrentRegistrationsShareAnIdOnlyForTheSameSchema() {
        var changes = List.of(add("a", "x"), add("b", "y"), add("c", "x"), add("a", "z"));

        assertThat(changes.stream().map(this::apply))
                .containsExactly(1, 2, 1, RegistryDecisions.STALE);
    }

    @Test
    void aChangeOfTheGlobalSettingsInvalidatesACheck() {
        var registration = add("a", "x");
        apply(
                checked(SchemasImage.GLOBAL)
                        .setSettings(Settings.newBuilder().setMode(Mode.READONLY)));

        assertThat(apply(registration)).isEqualTo(RegistryDecisions.STALE);
    }

    private SubjectChange.Builder associateStrongly(String holder, String subject) {
        return checked(holder)
                .setSettings(
                        Settings.newBuilder()
                                .addAssociations(
                                        Association.newBuilder()
                                                .setSubject(subject)
                                                .setStrong(true)));
    }

    @Test
    void anAssociationExcludesTheDeletionOfItsSubjectAndASecondStrongOne() {
        apply(add("a", "x"));
        apply(add("b", "y"));
        var changes =
                List.of(
                        associateStrongly("s-value", "a"),
                        delete("a", false),
                        associateStrongly("t-value", "a"),
                        delete("b", false),
                        associateStrongly("u-value", "b"));

        assertThat(changes.stream().map(this::apply))
                .containsExactly(
                        Errors.NONE,
                        RegistryDecisions.ASSOCIATED,
                        RegistryDecisions.STALE,
                        Errors.NONE,
                        RegistryDecisions.STALE);
    }

    @Test
    void aReferenceAndTheDeletionOfItsTargetExcludeEachOther() {
        apply(add("a", "x"));
        var reference = add("b", "y", new SubjectVersion("a", 1));
        var deletion = delete("a", false);
        var before = image;

        assertThat(Stream.of(reference, deletion).map(this::apply))
                .containsExactly(2, RegistryDecisions.REFERENCED);
        image = before;
        assertThat(Stream.of(deletion, reference).map(this::apply))
                .containsExactly(Errors.NONE, RegistryDecisions.STALE);
    }

    @Test
    void aPermanentDeletionFreesEverythingButTheId() {
        apply(add("a", "x"));
        apply(add("b", "y", new SubjectVersion("a", 1)));

        apply(delete("b", true));
        apply(delete("a", true));

        assertThat(image.schemas())
                .isEqualTo(SchemasImage.EMPTY.withCounters(3, 4).with(image.schemas().deleted()));
        assertThat(apply(add("a", "z"))).isEqualTo(3);
    }

    @Test
    void aSnapshotRestoresTheStateWithItsIndexes() throws IOException {
        apply(add("a", "x"));
        apply(add("b", "y", new SubjectVersion("a", 1)));
        apply(add("c", "x"));
        apply(delete("b", false));
        createLink("old", Set.of(7));
        apply(add("e", "z"));
        apply(delete("e", true));
        apply(add(":.dev:a", "x"));
        apply(add(":.dev:b", "y", new SubjectVersion(":.dev:a", 1)));
        apply(add(":.gone:a", "x"));
        apply(delete(":.gone:a", true));
        accept(deleteContext(":.gone:"));
        apply(
                checked("d")
                        .setSettings(
                                Settings.newBuilder().setCompatibility(Compatibility.BACKWARD)));
        var state = new MetadataState();
        state.restoreImage(image);
        var bytes = new ByteArrayOutputStream();
        SnapshotCodec.write(state, bytes);

        var restored = new MetadataState();
        SnapshotCodec.read(restored, new ByteArrayInputStream(bytes.toByteArray()));

        assertThat(restored.image().schemas()).isEqualTo(image.schemas());
    }

    @Test
    void eachRecoveryLeavesTheIdsThatAnotherQuorumMayHaveAssigned() {
        apply(add("a", "x"));
        var copy = image;
        var ids = new ArrayList<>(List.of(apply(add("b", "y"))));

        for (var directoryId : List.of(new Uuid(3, 5), new Uuid(8, 1))) {
            image = ClusterRecovery.recover(copy, 1, directoryId, Set.of(), 0).image();
            ids.add(apply(add("b", "z")));
        }

        assertThat(ids).doesNotHaveDuplicates();
        assertThat(apply(add("c", "x"))).isEqualTo(1);
    }

    private void accept(MetadataCommand command) {
        var decision = MetadataMachine.decide(command, image);
        assertThat(decision.outcome()).isNotInstanceOf(Outcome.Rejected.class);
        image = decision.image();
    }

    private void createLink(String name, Set<Integer> rangesOfSource) {
        accept(
                new MetadataCommand.ChangeLink(
                        LinkChange.newBuilder()
                                .setLink(name)
                                .setCreate(
                                        CreateLink.newBuilder()
                                                .addAllSchemaIdRanges(rangesOfSource))
                                .build()));
    }

    private void registerNode() {
        accept(
                MetadataCommand.RegisterNode.standalone(
                        1, Uuid.ONE_UUID, new Uuid(2, 7), List.of(), null, 0));
    }

    private Object importAs(int id, String subject, String text) {
        var change = add(subject, text);
        change.getAddBuilder().setKeepsId(true).getSchemaBuilder().setId(id);
        return apply(change);
    }

    private List<Integer> rangeOf(Object id) {
        var range = IdRanges.containing((Integer) id);
        assertThat(range).hasSize(1);
        return range;
    }

    @Test
    void aLinkFromAnEarlierLevelGetsItsRangeAtTheFinalization() {
        image =
                new ImageEdit(image)
                        .featureLevel(FeatureLevel.SCHEMA_ID_RANGES.number() - 1)
                        .build();
        registerNode();
        createLink("old", Set.of(5));
        assertThat(image.schemas()).isEqualTo(SchemasImage.EMPTY);

        accept(new MetadataCommand.RaiseFeatureLevel("", FeatureLevel.NEWEST));

        assertThat((Integer) apply(add("a", "x"))).isGreaterThanOrEqualTo(IdRanges.FIRST_ID);
    }

    @Test
    void anImportedClusterHasARange() {
        var offer = new ImportOffer(1, true, Map.of(), List.of(1), Map.of(), Map.of(), null);
        registerNode();
        image = new ImageEdit(image).put(ImportImage.NONE.with(offer)).build();

        accept(new MetadataCommand.RaiseFeatureLevel("", FeatureLevel.NEWEST));

        assertThat((Integer) apply(add("a", "x"))).isGreaterThanOrEqualTo(IdRanges.FIRST_ID);
    }

    @Test
    void aClusterLeavesItsRangeOnlyIfTheSourceUsesIt() {
        createLink("first", Set.of());
        int id = (Integer) apply(add("a", "x"));
        createLink("second", Set.of());
        assertThat(apply(add("b", "y"))).isEqualTo(id + 1);

        createLink("third", Set.copyOf(rangeOf(id)));

        assertThat(rangeOf(apply(add("c", "z")))).isNotEqualTo(rangeOf(id));
    }

    @Test
    void theIdsThatFollowAnImportedOneAreLeftToItsRegistry() {
        createLink("old", Set.of());
        int id = (Integer) apply(add("a", "x"));

        assertThat(
                        List.of(
                                importAs(1, "b", "y"),
                                importAs(id + 1, "c", "z"),
                                importAs(Integer.MAX_VALUE, "d", "v")))
                .containsExactly(1, id + 1, Integer.MAX_VALUE);

        assertThat(rangeOf(apply(add("e", "w")))).isNotEqualTo(rangeOf(id));
    }

    private static MetadataCommand deleteContext(String prefix) {
        return new MetadataCommand.ChangeRegistry(
                RegistryChange.newBuilder().setDeleteContext(prefix).build());
    }

    @Test
    void eachContextCountsFromOneAndNeverAssignsAnIdAgain() {
        assertThat(
                        Stream.of(add("a", "x"), add(":.dev:a", "y"), add(":.dev:b", "x"))
                                .map(this::apply))
                .containsExactly(1, 1, 2);
        assertThat(MetadataMachine.decide(deleteContext(":.dev:"), image).outcome())
                .isInstanceOf(Outcome.Rejected.class);
        assertThat(image.schemas().entries()).isEqualTo(4);

        apply(delete(":.dev:a", true));
        apply(delete(":.dev:b", true));
        accept(deleteContext(":.dev:"));

        assertThat(image.schemas().entries()).isEqualTo(1);
        assertThat(importAs(2, ":.dev:a", "z")).isEqualTo(RegistryDecisions.CONFLICT);
        assertThat(apply(add(":.dev:a", "z"))).isEqualTo(3);
    }

    @Test
    void aContextLeavesTheIdsThatALostQuorumMayHaveAssigned() {
        apply(add(":.dev:a", "x"));

        image = ClusterRecovery.recover(image, 1, new Uuid(3, 5), Set.of(), 0).image();

        assertThat(List.of(apply(add(":.dev:b", "y")), apply(add(":.new:b", "y"))))
                .allMatch(id -> (Integer) id >= IdRanges.FIRST_ID);
    }

    @Test
    void aChangeOfInheritedSettingsInvalidatesACheckInAContext() {
        for (var scope : List.of(":.dev:", Contexts.ROOT)) {
            var registration = add(":.dev:a", "x");
            apply(checked(scope).setSettings(Settings.newBuilder().setMode(Mode.READONLY)));

            assertThat(apply(registration)).isEqualTo(RegistryDecisions.STALE);
        }
    }

    @Test
    void aRejectedReplacementKeepsTheDeletedVersion() {
        apply(add("a", "x"));
        apply(delete("a", false));
        var before = image.schemas();
        var change = add("a", "y");
        change.getAddBuilder()
                .setNumber(1)
                .setKeepsId(true)
                .setReplacesDeleted(true)
                .getSchemaBuilder()
                .setId(1);

        assertThat(apply(change)).isEqualTo(RegistryDecisions.CONFLICT);
        assertThat(image.schemas()).isEqualTo(before);
    }

    @Test
    void aDeletedIdIsImportedOnlyWithItsOwnSchema() {
        apply(add("a", "x"));
        apply(delete("a", true));

        assertThat(List.of(importAs(1, "a", "y"), importAs(1, "a", "x")))
                .containsExactly(RegistryDecisions.CONFLICT, 1);
    }
}
