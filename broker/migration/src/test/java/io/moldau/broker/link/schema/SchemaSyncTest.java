package io.moldau.broker.link.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.link.common.LinkException;
import io.moldau.metadata.MetadataCommand.ChangeLink;
import io.moldau.metadata.schema.SchemaId;
import io.moldau.metadata.schema.SubjectVersion;
import io.moldau.proto.link.PairRole;
import io.moldau.proto.link.SchemaIdsRequest;
import io.moldau.proto.registry.Association;
import io.moldau.proto.registry.Compatibility;
import io.moldau.proto.registry.Mode;
import io.moldau.proto.registry.Settings;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SchemaSyncTest {
    private RegistryCluster a;
    private RegistryCluster b;

    @BeforeEach
    void createPair() throws LinkException {
        a = new RegistryCluster("a", "b", PairRole.PRIMARY);
        b = new RegistryCluster("b", "a", PairRole.STANDBY);
    }

    private static SubjectVersion version(String subject, int number) {
        return new SubjectVersion(subject, number);
    }

    @Test
    void unchangedRegistryCostsOneCallAndAChangeLittleMore() throws LinkException {
        for (int i = 0; i < 3_000; i++) {
            a.add("topic" + i + "-value", i + "x".repeat(1_000));
        }
        b.syncFrom(a);
        int commands = a.store.applied().size() + b.store.applied().size();
        a.calls = 0;
        a.bytes = 0;

        b.syncFrom(a);

        assertThat(a.calls).isOne();
        assertThat(a.bytes).isLessThan(100);
        assertThat(a.store.applied().size() + b.store.applied().size()).isEqualTo(commands);

        var id = a.add("topic7-value", "new");
        b.syncFrom(a);

        assertThat(b.decoding(id)).isEqualTo("new[]");
        assertThat(a.bytes).isLessThan(10_000);
    }

    @Test
    void largeRegistryArrivesInSmallCommandsWithTargetsFirst() throws LinkException {
        a.add("z", "base");
        for (int i = 0; i < 3_000; i++) {
            a.add(i + "s".repeat(200), i + "x".repeat(1_000), version("z", 1));
        }

        b.syncFrom(a);

        assertThat(b.registry().schemas()).isEqualTo(a.registry().schemas());
        assertThat(b.differencesFrom(a)).isEmpty();
        assertThat(b.store.applied())
                .filteredOn(ChangeLink.class::isInstance)
                .map(command -> ((ChangeLink) command).change().getSerializedSize())
                .hasSizeGreaterThan(6)
                .allMatch(size -> size < 1 << 20);
    }

    @Test
    void comparisonNamesEachSubjectAndContextThatDiffers() throws LinkException {
        a.add("kept", "1");
        a.add("deleted", "2");
        a.add("changed", "3");
        b.syncFrom(a);
        a.delete(version("deleted", 1), true);
        a.add("changed", "4");
        a.add(":.dev:new", "5");
        a.set("kept", Settings.newBuilder().setCompatibility(Compatibility.FULL));
        a.set("", Settings.newBuilder().setMode(Mode.READONLY));

        assertThat(b.differencesFrom(a))
                .containsExactly(
                        "the context '.' differs in its settings",
                        "the context '.dev' differs in its existence or its deleted ids",
                        "the subject ':.dev:new' is missing here",
                        "the subject 'changed' has other versions: 1 here and 2 in the other cluster",
                        "the subject 'deleted' exists only here",
                        "the subject 'kept' has other settings or associations");
    }

    @Test
    void associationMovesToTheNamespaceOfEachCluster() throws LinkException {
        a.add("shop.Order", "1");
        var association = Association.newBuilder().setSubject("shop.Order");
        a.set(
                "orders-value",
                Settings.newBuilder()
                        .addAssociations(association.setResourceId("1").setResourceNamespace("a"))
                        .addAssociations(association.setResourceId("2").setResourceNamespace("c")));

        b.syncFrom(a);

        assertThat(b.registry().subject("orders-value").settings().getAssociationsList())
                .map(Association::getResourceNamespace)
                .containsExactly("b", "c");
        assertThat(a.differencesFrom(b)).isEmpty();
    }

    @Test
    void failbackKeepsLostSchemasAndTheirReferencesInBothClusters() throws LinkException {
        a.add("common", "c1");
        b.syncFrom(a);
        b.promote();
        a.add("common", "lost c2");
        var lost = a.add("orders-value", "order", version("common", 2));
        b.add("common", "new c2");
        var current = b.add("orders-value", "order", version("common", 2));
        var guid = b.registry().schemas().get(current).guid();
        a.beginFailback(b);

        assertThat(a.lostIn(b))
                .containsExactly(
                        "the schema 2 (version 2 of the subject 'common')",
                        "the schema 3 (version 1 of the subject 'orders-value')");
        assertThat(b.decoding(lost)).isNull();
        assertThat(a.syncFrom(b)).hasSize(2);

        for (var cluster : new RegistryCluster[] {a, b}) {
            assertThat(cluster.decoding(lost)).isEqualTo("order[lost c2[]]");
            assertThat(cluster.decoding(current)).isEqualTo("order[new c2[]]");
            assertThat(cluster.registry().subject("orders-value").latest().key())
                    .isEqualTo(current);
            assertThat(cluster.registry().idsByGuid().get(guid)).containsExactly(current);
        }
        assertThat(b.add("other", "order", version("common", 2))).isEqualTo(current);
        a.syncFrom(b);
        assertThat(a.lostIn(b)).isEmpty();
        assertThat(a.differencesFrom(b)).isEmpty();
    }

    @Test
    void lostSchemaWhoseIdWasImportedForAnotherIsKeptUnderANewId() throws LinkException {
        b.promote();
        var id = a.add("orders-value", "lost");
        b.register("orders-value", "imported", id.id());
        a.beginFailback(b);

        assertThat(a.syncFrom(b)).singleElement().asString().contains("under a new id");

        assertThat(a.decoding(id)).isEqualTo("imported[]");
        assertThat(a.decoding(a.registry().version(version("orders-value", 2)).key()))
                .isEqualTo("lost[]");
        assertThat(a.differencesFrom(b)).isEmpty();
    }

    @Test
    void earlierReadDoesNotReplaceWhatAnotherNodeHasCopiedSince() throws LinkException {
        a.add("orders-value", "1");
        var later = new SchemaId("", 2);
        a.beforeCall =
                () -> {
                    if (a.calls == 2) { // The subject was listed with one version.
                        a.beforeCall = () -> {};
                        a.add("orders-value", "2");
                        a.set("orders-value", Settings.newBuilder().setNormalize(true));
                        syncUnchecked();
                    }
                };

        b.syncFrom(a);

        assertThat(b.decoding(later)).isEqualTo("2[]");
        assertThat(b.differencesFrom(a)).isEmpty();
    }

    private void syncUnchecked() {
        try {
            b.syncFrom(a);
        } catch (LinkException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void promotedClusterTakesNothingFromItsFormerPrimary() throws LinkException {
        var id = a.add("orders-value", "1");
        b.promote();

        assertThatThrownBy(() -> b.syncFrom(a)).hasMessage("the other cluster is not the primary");
        assertThat(b.decoding(id)).isNull();
    }

    @Test
    void plainLinkNeedsAllSchemasButThoseOfOtherTopics() {
        a.store.withTopic("orders", 1);
        a.store.withTopic("other", 1);
        a.add("other-value", "unused");
        var referenced = a.add("other-key", "referenced");
        var own = a.add("orders-value", "own", version("other-key", 1));
        var byRecordName = a.add("shop.Order", "any topic");

        var request = SchemaIdsRequest.newBuilder().addTopics("orders").build();

        assertThat(SchemaIds.list(a.store.image(), request).getEntriesList())
                .map(entry -> entry.getKey().getId())
                .containsExactly(referenced.id(), own.id(), byRecordName.id());
    }
}
