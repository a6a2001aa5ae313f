package io.moldau.cli.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.app.InProcessNodes;
import io.moldau.broker.app.TestNodes;
import io.moldau.cli.CommandResult;
import io.moldau.cli.common.ExitStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The registry's lookups serve serializers, and so match more than the version that a file lists.
class ApplySchemasTest {
    private static final String MATCHES = "The cluster matches the files. Nothing was changed.\n";

    @TempDir static Path directory;
    private static InProcessNodes nodes;

    @BeforeAll
    static void start() throws IOException {
        nodes =
                TestNodes.withApi(
                        directory.resolve("data"),
                        1,
                        Map.of("schema.registry.listen", "127.0.0.1:0"));
        for (var type : new String[] {"int", "long", "double"}) {
            Files.writeString(directory.resolve(type + ".avsc"), '"' + type + '"');
        }
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    private static CommandResult run(String line) {
        return CommandResult.of(line + " -b " + nodes.bootstrap());
    }

    private static CommandResult apply(String options, String yaml) throws IOException {
        var file = Files.writeString(directory.resolve("setup.yaml"), yaml);
        return run(("apply " + options).strip() + " " + file);
    }

    private static String applySchemas(String entries) throws IOException {
        return apply("", "schemas: [%s]".formatted(entries)).assertSuccess();
    }

    @Test
    void aVersionInAnotherContextIsNoMatch() throws IOException {
        // The registry answers from another context only with an id that the default one lacks.
        var entries = new StringBuilder("{subject: staged20, file: int.avsc}");
        for (int size = 1; size <= 20; size++) {
            Files.writeString(
                    directory.resolve(size + ".avsc"),
                    "{\"type\": \"fixed\", \"name\": \"F\", \"size\": %s}".formatted(size));
            entries.append(", {subject: ':.dev:staged%s', file: %s.avsc}".formatted(size, size));
        }
        applySchemas(entries.toString());

        var check = apply("--check", "schemas: [{subject: staged20, file: 20.avsc}]");

        assertThat(check.status()).isEqualTo(ExitStatus.DRIFT);
    }

    @Test
    void aSubjectThatHasBecomeAnAliasGetsItsOwnVersions() throws IOException {
        applySchemas(
                "{subject: foreign, file: int.avsc}, {subject: mine, config: {alias: foreign}}");
        var yaml = "{owns: {subjects: mine}, schemas: [{subject: mine, file: long.avsc}]}";

        assertThat(apply("", yaml).assertSuccess())
                .contains("alias=foreign", "Nothing was changed.");
        apply("--prune", yaml).assertSuccess();

        assertThat(apply("--check", yaml).assertSuccess()).isEqualTo(MATCHES);
        assertThat(applySchemas("{subject: foreign, file: int.avsc}")).isEqualTo(MATCHES);
    }

    @Test
    void rulesThatAreRemovedFromTheFilesAreDrift() throws IOException {
        applySchemas(
                "{subject: ruled, file: int.avsc, ruleSet: {domainRules: [{name: a, type: CEL, expr: 'true'}]}}");

        var check = apply("--check", "schemas: [{subject: ruled, file: int.avsc}]");

        assertThat(check.status()).isEqualTo(ExitStatus.DRIFT);
        assertThat(check.text()).contains("write 'ruleSet: {}'");
        var cleared = "{subject: ruled, file: int.avsc, ruleSet: {}}";
        assertThat(applySchemas(cleared)).contains("Made 1 change.");
        assertThat(applySchemas(cleared)).isEqualTo(MATCHES);
    }

    @Test
    void aDefaultContractInAnotherSpellingIsNoChange() throws IOException {
        var entry =
                """
                {subject: spelled, file: int.avsc, config: {
                  defaultMetadata: {properties: {pii: false}, tags: {a: [Z, A]}},
                  defaultRuleSet: {domainRules: [{name: a, type: CEL, disabled: false}]}}}
                """;
        applySchemas(entry);

        assertThat(applySchemas(entry)).isEqualTo(MATCHES);
    }

    @Test
    void anOlderVersionIsNotRegisteredAfterANewerOne() throws IOException {
        applySchemas("{subject: gap, file: long.avsc, config: {compatibility: NONE}}");

        var output =
                applySchemas(
                        "{subject: gap, config: {compatibility: NONE}, versions: [{file: int.avsc}, {file: long.avsc}, {file: double.avsc}]}");

        assertThat(output)
                .contains("int.avsc, but has a version", "double.avsc in gap.", "Made 1 change.");
    }

    @Test
    void prunesASubjectAfterThoseThatReferToIt() throws IOException {
        Files.writeString(
                directory.resolve("a.avsc"),
                "{\"type\": \"enum\", \"name\": \"A\", \"symbols\": [\"X\"]}");
        Files.writeString(
                directory.resolve("list.avsc"), "{\"type\": \"array\", \"items\": \"A\"}");
        applySchemas(
                "{subject: old-a, file: a.avsc}, {subject: old-b, file: list.avsc, references: [{name: A, subject: old-a}]}");

        var result = apply("--prune --yes", "{owns: {subjects: old-*}, schemas: []}");

        assertThat(result.assertSuccess()).contains("Made 2 changes.");
    }

    @Test
    void neitherTheOutputNorAnExportHasASensitiveProperty() throws IOException {
        var secret = "{properties: {key: hunter2}, sensitive: [key]}";
        var output =
                applySchemas(
                        "{subject: vault-a, file: int.avsc, metadata: %s}, {subject: vault-b, config: {defaultMetadata: %s}}"
                                .formatted(secret, secret));
        var exported = directory.resolve("vault");

        var export = run("apply --owns vault-* --export " + exported);

        assertThat(output + export.text() + Files.readString(exported.resolve("cluster.yaml")))
                .doesNotContain("hunter2");
        assertThat(export.status()).isEqualTo(ExitStatus.UNCHECKED);
        assertThat(run("apply --prune --yes " + exported).assertSuccess()).isEqualTo(MATCHES);
    }

    @Test
    void anExportedVersionDoesNotInheritMetadataThatItLacked() throws IOException {
        applySchemas(
                "{subject: plain, versions: [{file: int.avsc, metadata: {properties: {a: b}}}, {file: long.avsc, metadata: {}}]}");
        var exported = directory.resolve("plain");

        run("apply --owns plain --export " + exported).assertSuccess();

        assertThat(Files.readString(exported.resolve("cluster.yaml"))).contains("metadata: {}");
        assertThat(run("apply --check " + exported).assertSuccess()).isEqualTo(MATCHES);
    }

    @Test
    void anExportRestoresTheRegistrysSettingsAndASectionThatWasEmpty() throws IOException {
        var exported = directory.resolve("all");
        run("apply --export " + exported);
        apply("", "{cluster: {schemaRegistry: {compatibility: NONE}}, topics: [{name: later}]}")
                .assertSuccess();

        assertThat(apply("--check", "owns: '*'").text()).contains("compatibility=NONE");
        assertThat(run("apply --prune --yes " + exported).assertSuccess())
                .contains("Removed the setting compatibility=NONE", "Deleted the topic later.");
    }

    @Test
    void aDryRunPredictsThatAClusterWithoutAnAuthorizerRejectsAcls() throws IOException {
        var result = apply("--dry-run", "users: [{name: a, acls: [{topic: t, operations: Read}]}]");

        assertThat(result.status()).isEqualTo(ExitStatus.FAILURE);
        assertThat(result.text()).contains("no authorizer");
    }
}
