package io.moldau.cli.apply.file;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.cli.common.CliException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// The ways in which users write and save the files work, or get a message with the cause.
class SetupTest {
    private static final String ORDERS =
            "# Für den Shop\ntopics:\n  - name: orders\n    config:\n      retention.ms: 1h\n";

    @TempDir Path directory;

    private Path write(String name, String text) throws IOException {
        Files.createDirectories(directory.resolve(name).getParent());
        return Files.writeString(directory.resolve(name), text);
    }

    private Setup read() throws IOException {
        return Setup.read(List.of(directory), true);
    }

    private void assertOrders() throws IOException {
        assertThat(read().topics()).containsOnlyKeys("orders");
        assertThat(read().topics().get("orders").config())
                .isEqualTo(Map.of("retention.ms", "3600000"));
    }

    static Stream<String> spellings() {
        return Stream.of(
                "\ufeff" + ORDERS,
                ORDERS.replace("\n", "\r\n"),
                ORDERS.replace("\n", "\r"),
                ORDERS.replace("\n", " \n").strip(),
                ORDERS.replace("1h\n", "1h\t\n"),
                "%YAML 1.1\n---\n" + ORDERS + "...\n---\n# nothing\n",
                "topics: [{name: orders, partitions: ~, config: {retention.ms: '3600000'}}]",
                "x-a: &a {retention.ms: 1d}\ntopics: [{name: orders, config: {<<: *a, retention.ms: 1h}}]");
    }

    @ParameterizedTest
    @MethodSource("spellings")
    void readsEachSpelling(String text) throws IOException {
        write("a.yaml", text);

        assertOrders();
    }

    @Test
    void readsUtf16AndACommentInAnotherEncoding() throws IOException {
        Files.writeString(directory.resolve("A.YML"), "\ufeff" + ORDERS, UTF_16LE);
        assertOrders();

        Files.writeString(directory.resolve("A.YML"), ORDERS, ISO_8859_1);
        assertOrders();
    }

    @Test
    void readsJsonWithTabsAndAnyExtension() throws IOException {
        var file =
                write(
                        "resources",
                        "{\n\t\"topics\": [\n\t\t{\"name\": \"orders\", \"partitions\": \"2\"}], \"users\": null}");

        assertThat(Setup.read(List.of(file), true).topics().get("orders").partitions())
                .isEqualTo(2);
    }

    @Test
    void aNameKeepsItsText() throws IOException {
        write(
                "a.yaml",
                "topics: [{name: 010}, {name: no}, {name: 1e3}, {name: 1.10}, {name: 0x1F}, {name: 'null'}]");

        assertThat(read().topics().keySet())
                .containsExactly("010", "no", "1e3", "1.10", "0x1F", "null");
    }

    @Test
    void manyTopicsMayShareAnAnchor() throws IOException {
        write(
                "a.yaml",
                IntStream.range(0, 5_000)
                        .mapToObj("- {name: t%s, config: *a}\n"::formatted)
                        .collect(
                                Collectors.joining(
                                        "", "x-a: &a {retention.ms: 1}\ntopics:\n", "")));

        assertThat(read().topics()).hasSize(5_000);
    }

    @Test
    void readsTheVolumeOfAConfigMapOnce() throws IOException {
        write("..2027_01_01/a.yaml", ORDERS);
        Files.createSymbolicLink(directory.resolve("..data"), Path.of("..2027_01_01"));
        Files.createSymbolicLink(directory.resolve("a.yaml"), Path.of("..data/a.yaml"));
        Files.createSymbolicLink(directory.resolve("loop"), Path.of("."));
        Files.createSymbolicLink(directory.resolve(".#a.yaml"), Path.of("editor@host"));
        write("a.yaml~", "broken: [");
        write("README.md", "Topics");
        write("unused.json", "{\"$schema\": \"http://json-schema.org/draft-07/schema#\"}");

        assertOrders();
        assertThat(Setup.read(List.of(directory, directory.resolve("a.yaml")), true).topics())
                .hasSize(1);
    }

    /// `|` separates the lines.
    @ParameterizedTest
    @CsvSource(
            delimiterString = "=>",
            quoteCharacter = '`',
            textBlock =
                    """
                    topics:|\t- name: a                                      => line 2: The line is indented with a tab
                    topics:|- name: a|  partitions: 010                      => line 3: 010 for 'partitions' could be octal
                    topics:|- name: a|  partitions: 1e3                      => line 3: 'partitions' must be a whole number
                    topics:|- name: a|  partitions: 0                        => line 3: 'partitions' must be at least 1
                    topics:|- name: a|  config: {segment.ms: 010}            => line 3: 010 for 'segment.ms'
                    topics:|- name: a|  config: {retention.ms: 6m}           => line 3: Invalid value 6m
                    topics:|- name: a|  config: {cleanup.policy: compact,delete} => line 3: 'delete' has no value
                    topics:|- name: a|  config: [retention.ms=1]             => line 3: 'config' must have fields
                    topics:|- name: a|  name: b                              => line 3: The field 'name' is also in line 2
                    topics:|- name: a|  partition: 2                         => line 3: There is no field 'partition'. Did you mean 'partitions'?
                    topics:|- name: a|topics:|- name: b                      => line 3: The field 'topics' is also in line 1
                    topics:|- name: a|---|topics:|- name: a                  => line 5: The topic a is listed twice, also in
                    topics:|  name: a                                        => line 1: 'topics' must be a list
                    topics:|- name: orders*                                  => line 2: 'orders*' is not a topic's name
                    topics:|- a                                              => line 2: A topic must have fields
                    topics:|- name:                                          => line 2: The entry needs a value for 'name'
                    topics:|- name: "a                                       => The text is not YAML
                    topics:|- name: {{ .Values.name }}                       => line 2:
                    topics:|- name: !secret a                                => line 2: The tag !secret
                    topics:|- name: a\1b                                     => line 2: YAML does not allow the character U+0001
                    topics:|<<<<<<< HEAD|- name: a|=======|>>>>>>> other     => merge conflict
                    x-a: &a [*a]                                             => line 1: With its aliases expanded
                    users:|- name: *                                         => line 2: A value that starts with * is an alias
                    users:|- name: a|  password: secret                      => line 3: A password must not be in these files
                    users:|- name: a|  passwordEnv: MOLDAU_UNSET             => line 3: The environment variable MOLDAU_UNSET is not set
                    users:|- name: a|  acls: [{topic: t, operations: Read, deny: no}] => line 3: 'deny' must be true or false
                    users:|- name: a|  acls: [{topic: t, operations: Read, deny}] => line 3: The entry needs a value for 'deny'
                    users:|- name: a|  acls: [{topic: t, operations: Read, host: }] => line 3: The entry needs a value for 'host'
                    users:|- name: a|  passwordFile:                         => line 3: The entry needs a value for 'passwordFile'
                    users:|- name: a|  acls:                                 => line 3: 'acls' has no value. Write 'acls: []'
                    owns: a*|topics: []|---|ignores: {topics: [a-log]}       => line 4: This 'ignores' would protect nothing
                    owns: a*|users: []|---|ignores: a-ci                     => line 4: This 'ignores' would protect nothing
                    owns: {users: a*}|ignores: {topics: a-log}|---|owns: {topics: a*} => line 2: This 'ignores' would protect nothing
                    users:|- name: a|  passwordEnv: hunter2!                 => line 3: No environment variable has the name in 'passwordEnv'
                    quotas:|- {user: a, config: {producer_rate: 1}}          => line 2: There is no quota producer_rate
                    quotas:|- {user: '*', config: {}}                        => line 2: A quota has no wildcard
                    quotas:|- {user: , clientId: a, config: {}}              => line 2: The entry needs a value for 'user'
                    schemas:|- {subject: s, file: s.avsc}                    => line 2: There is no file
                    schemas:|- {subject: s, config: {compatibility: BACK}}   => line 2: 'compatibility' must be one of
                    schemas:|- {subject: s, config: {compatability: FULL}}   => Did you mean 'compatibility'?
                    owns: [payment-*]|topics:|- name: payments-a             => line 3: payments-a is not among the topics that the files own
                    owns: ['*-a']                                            => line 1: '*-a' cannot be owned
                    apiVersion: v1|kind: ConfigMap                           => line 1: There is no field 'apiVersion'
                    """)
    void anErrorNamesItsFileLineAndCause(String lines, String message) throws IOException {
        var file = write("a.yaml", lines.replace('|', '\n'));

        assertThatThrownBy(this::read)
                .isInstanceOf(CliException.class)
                .hasMessageStartingWith(file + ", line ")
                .hasMessageContaining(message);
    }

    @Test
    void anObjectOrAPatternInTwoFilesIsRejected() throws IOException {
        var first = write("a/a.yaml", "owns: o*\n" + ORDERS);
        write("b/b.json", "{\"topics\": [{\"name\": \"orders\"}]}");
        assertThatThrownBy(this::read)
                .hasMessageContaining(
                        "b.json, line 1: The topic orders is listed twice, also in " + first);

        write("b/b.json", "{\"owns\": \"*\"}");
        assertThatThrownBy(this::read).hasMessageContaining("'*' overlaps 'o*' in " + first);

        write("b/b.json", "{\"owns\": \"*\", \"ignores\": \"o*\"}");
        assertOrders();
    }

    @Test
    void aDirectoryThatMayLackFilesIsRejected() throws IOException {
        assertThatThrownBy(this::read).hasMessageContaining("has no file that ends in .yaml");
        assertThatThrownBy(() -> Setup.read(List.of(directory.resolve("misspelt")), true))
                .hasMessageContaining("There is no file");

        write("a.yaml", "# later\n");
        assertThatThrownBy(this::read).hasMessageContaining("There are no entries");

        var link = Files.createSymbolicLink(directory.resolve("team"), Path.of("gone"));
        assertThatThrownBy(this::read).hasMessageContaining("has no target");

        Files.delete(link);
        write("users.yaml.txt", "users: []");
        assertThatThrownBy(this::read).hasMessageContaining("Remove .txt");
    }

    @Test
    void aListedQuotaDoesNotPermitPruningAllUsers() throws IOException {
        write("a.yaml", "owns: o*\nquotas: [{user: one, config: {request_percentage: 5}}]");

        assertThat(read().ownership().pruningProblem(Ownership.Kind.USER, "other", false))
                .isPresent();
        assertThat(read().ownership().pruningProblem(Ownership.Kind.USER, "other", true)).isEmpty();
    }

    @Test
    void onlyAnEmptyListPermitsPruningTheLastObjectOfAKind() throws IOException {
        write("a.yaml", "owns: o*\nusers: []\ngroups:\n" + ORDERS);

        var ownership = read().ownership();

        assertThat(ownership.pruningProblem(Ownership.Kind.TOPIC, "other", false)).isEmpty();
        assertThat(ownership.pruningProblem(Ownership.Kind.USER, "other", false)).isEmpty();
        assertThat(ownership.pruningProblem(Ownership.Kind.GROUP, "other", false))
                .get()
                .asString()
                .contains("write 'groups: []'");
    }

    @Test
    void aSetUpWithADollarSchemaIsNotSkippedAsASchema() throws IOException {
        write("a.yaml", "owns: o*\n" + ORDERS);
        write("b.json", "{\"$schema\": \"setup.json\", \"topics\": [{\"name\": \"offers\"}]}");

        assertThat(read().topics()).containsOnlyKeys("orders", "offers");
    }
}
