package io.moldau.broker.registry.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.text.Json;
import io.moldau.env.Clock;
import io.moldau.env.MemoryAccount;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.CommittedOffsets;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.Role;
import io.moldau.metadata.machine.MetadataMachine;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/// Requests to a registry whose quorum is the state machine alone. In JSON, `'` stands for `"`.
class RegistrationTest implements MetadataStore, Clock {
    private static final int VERSIONS = 100;
    private static final String PART = "{'type':'record','name':'Part','doc':'%s','fields':[]}";
    private static final String WHOLE =
            "{'type':'record','name':'Whole','fields':[{'name':'p','type':%s}]}";
    private static final String DECIMAL =
            "{'type':'bytes','logicalType':'decimal','precision':4,'scale':2}";
    private static final String REORDERED_DECIMAL =
            "{'type':'bytes','logicalType':'decimal','scale':2,'precision':4}";

    private volatile ClusterImage image =
            new ImageEdit(ClusterImage.empty()).featureLevel(FeatureLevel.NEWEST).build();

    /// Each parse of a schema looks at its deadline.
    private final AtomicInteger clockReads = new AtomicInteger();

    private final RegistryApi api = new RegistryApi(this, new MemoryAccount(64 << 20), this);

    @Override
    public ClusterImage image() {
        return image;
    }

    @Override
    public CommittedOffsets offsets() {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<?> barrier() {
        return CompletableFuture.completedFuture(true);
    }

    @Override
    public CompletableFuture<Outcome> submit(Role role, MetadataCommand command) {
        var decision = MetadataMachine.decide(command, image);
        image = decision.image();
        return CompletableFuture.completedFuture(decision.outcome());
    }

    @Override
    public long wallMs() {
        return 0;
    }

    @Override
    public long monotonicNanos() {
        return clockReads.incrementAndGet();
    }

    private String send(String method, String target, String body) {
        return api.forward(null, method, target, body.replace('\'', '"')).text().replace('"', '\'');
    }

    private String post(String target, String schema, String more) {
        return send(
                "POST",
                target,
                "{'schema':%s%s}".formatted(Json.of(schema.replace('\'', '"')), more));
    }

    private int clockReadsOf(Runnable request) {
        int before = clockReads.get();
        request.run();
        return clockReads.get() - before;
    }

    @Test
    void aRequestParsesOnlyTheVersionsThatMayEqualItsSchemaAndEachOfThemOnce() {
        send("PUT", "/config", "{'compatibility':'NONE'}");
        for (int i = 1; i <= VERSIONS; i++) {
            post("/subjects/part/versions", PART.formatted(i), "");
            post(
                    "/subjects/whole/versions",
                    i % 2 == 0 ? "['Part']" : WHOLE.formatted("'Part'"),
                    ",'references':[{'name':'Part','subject':'part','version':%s}]".formatted(i));
        }
        var inlined = WHOLE.formatted(PART.formatted(1));

        for (var small : List.of("'int'", "['null']", WHOLE.formatted("'int'"))) {
            assertThat(clockReadsOf(() -> post("/subjects/whole/versions", small, "")))
                    .as(small)
                    .isLessThan(VERSIONS / 2);
        }
        assertThat(post("/subjects/whole", inlined, "")).contains("'version':1,");
        assertThat(clockReadsOf(() -> post("/subjects/whole", inlined, "")))
                .isLessThan(VERSIONS / 2);
    }

    @Test
    void nothingThatAnOlderNodeLacksIsWrittenBeforeTheFinalization() {
        image =
                new ImageEdit(image)
                        .featureLevel(FeatureLevel.SCHEMA_CONTEXTS.number() - 1)
                        .build();
        post("/subjects/a/versions", "'int'", ",'version':1,'metadata':{},'ruleSet':{}");
        var before = image;
        var edition = "edition = '2023'; message M { int32 a = 1; }";
        var protobuf = ",'schemaType':'PROTOBUF'";

        for (var request :
                List.<Runnable>of(
                        () -> post("/subjects/:.dev:a/versions", "'int'", ""),
                        () -> post("/subjects/e/versions", edition, protobuf),
                        () ->
                                post(
                                        "/import-check/e/versions",
                                        edition,
                                        protobuf + ",'id':9,'version':1"),
                        () ->
                                post(
                                        "/subjects/b/versions",
                                        "'int'",
                                        ",'metadata':{'sensitive':['k']}"),
                        () ->
                                post(
                                        "/import-check/:.dev:a/versions",
                                        "'int'",
                                        ",'id':1,'version':1"),
                        () -> send("PUT", "/config/a", "{'validateNewSchemas':false}"),
                        () -> send("PUT", "/mode/:.__GLOBAL:", "{'mode':'READONLY'}"),
                        () -> send("PUT", "/schemas/max-id?subject=:.dev:", "{'maxId':5}"),
                        () ->
                                send(
                                        "POST",
                                        "/associations",
                                        "{'resourceName':'t','resourceNamespace':'n','resourceId':'i','associations':[{'subject':'a'}]}"),
                        () -> send("DELETE", "/contexts/.dev", ""))) {
            assertThatThrownBy(request::run).hasMessageContaining("upgrade finalize");
        }

        assertThat(image).isSameAs(before);
        assertThat(image.schemas().schemas().values()).noneMatch(schema -> schema.hasContract());
    }

    @Test
    void beforeTheFinalizationAnOlderNodeFindsEachSpellingThatWasRegistered() {
        image =
                new ImageEdit(image)
                        .featureLevel(FeatureLevel.SCHEMA_CONTEXTS.number() - 1)
                        .build();
        post("/subjects/a/versions", DECIMAL, "");

        assertThat(List.of("b", "a"))
                .allMatch(subject ->
                        post("/subjects/%s/versions".formatted(subject), REORDERED_DECIMAL, "")
                                .contains("'id':2,"));
    }

    @Test
    void aSpellingThatHasAnIdOfItsOwnKeepsItInAnotherSubject() {
        send("PUT", "/mode/a", "{'mode':'IMPORT'}");
        post("/subjects/a/versions", DECIMAL, ",'id':1,'version':1");
        post("/subjects/a/versions", REORDERED_DECIMAL, ",'id':2,'version':2");

        assertThat(post("/subjects/b/versions", REORDERED_DECIMAL, "")).contains("'id':2,");
    }

    @Test
    void anotherContextSuppliesNoIdThatReadersOfTheSubjectTakeForAnotherSchema() {
        post("/subjects/a/versions", "'int'", "");
        post("/subjects/:.dev:a/versions", "'string'", "");
        send("DELETE", "/subjects/a", "");
        assertThat(send("GET", "/schemas/ids/1?subject=a", "")).contains("int");

        assertThatThrownBy(() -> post("/subjects/a", "'string'", ""))
                .hasMessageContaining("not found");
        assertThatThrownBy(() -> send("GET", "/subjects/a/versions/latest", ""))
                .hasMessageContaining("not found");
        assertThat(post("/subjects/:.dev:a", "'string'", "")).contains("'id':1,");
    }

    @Test
    void aCascadeDeletesTheAssociatedSubjectAndNotTheTargetOfItsAlias() {
        post("/subjects/own/versions", "'int'", "");
        post("/subjects/shared/versions", "'long'", "");
        send(
                "POST",
                "/associations",
                "{'resourceName':'t','resourceNamespace':'n','resourceId':'i','associations':[{'subject':'own','lifecycle':'STRONG'}]}");
        send("PUT", "/config/own", "{'alias':'shared'}");

        send("DELETE", "/associations/resources/i?cascadeLifecycle=true", "");

        assertThat(send("GET", "/subjects?deleted=true", "")).isEqualTo("['shared']");
    }

    @Test
    void aRememberedLookupKeepsNoFormerSettings() {
        post("/subjects/a/versions", "'int'", "");
        send("PUT", "/config", "{'defaultMetadata':{'properties':{'may be':'large'}}}");
        var former =
                new WeakReference<>(image.schemas().subject("").settings().getDefaultMetadata());
        post("/subjects/a", "'int'", "");

        send("DELETE", "/config", "");

        System.gc();
        assertThat(former.get()).isNull();
    }

    @Test
    void theDefaultContextShowsTheLevelAndTheModeThatItInherits() {
        send("PUT", "/config/:.__GLOBAL:", "{'compatibility':'FULL'}");
        send("PUT", "/mode/:.__GLOBAL:", "{'mode':'IMPORT'}");

        assertThat(send("GET", "/config", "")).contains("FULL");
        assertThat(send("GET", "/mode", "")).contains("IMPORT");
        send("PUT", "/config", "{'compatibility':'NONE'}");
        assertThat(send("DELETE", "/config", "")).contains("NONE");
        assertThat(send("DELETE", "/config/:.__GLOBAL:", "")).contains("FULL");
        assertThat(send("GET", "/config", "")).contains("BACKWARD");
    }

    @Test
    void aRememberedLookupEndsWithTheSettingsOfItsContexts() {
        post("/subjects/a/versions", "{'a':1,'b':2}", ",'schemaType':'JSON'");
        Runnable lookUp = () -> post("/subjects/a", "{'b':2,'a':1}", ",'schemaType':'JSON'");
        send("PUT", "/config/:.__GLOBAL:", "{'normalize':true}");
        lookUp.run();
        int remembered = clockReadsOf(lookUp);

        for (var scope : List.of(":.:", ":.__GLOBAL:")) {
            send("PUT", "/config/" + scope, "{'compatibility':'FULL'}");
            assertThat(clockReadsOf(lookUp)).isGreaterThan(remembered);
        }
    }
}
