package io.moldau.cli.profile;

import static io.moldau.cli.TestCommands.printingTo;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.app.TestNodes;
import io.moldau.cli.Main;
import io.moldau.cli.common.CliSession;
import io.moldau.cli.common.ClientOptions;
import io.moldau.cli.common.ExitStatus;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class ProfilesCommandTest {
    @TempDir Path directory;

    private record Result(int status, String output) {}

    @BeforeEach
    void useTheTemporaryDirectory() {
        System.setProperty("moldau.config.home", directory.toString());
    }

    @AfterEach
    void useTheHomeDirectory() {
        System.clearProperty("moldau.config.home");
    }

    private static Result run(String... args) {
        var bytes = new ByteArrayOutputStream();
        var out = printingTo(bytes);
        int status = Main.run(new CliSession(InputStream.nullInputStream(), out, out, false), args);
        return new Result(status, bytes.toString(UTF_8));
    }

    private static void save(String name, byte[] content) throws IOException {
        var file = ProfileStore.ofUser().fileOf(name);
        Files.createDirectories(file.getParent());
        Files.write(file, content);
    }

    @Test
    void aCommandUsesTheProfileUnlessAnOptionOverridesIt() throws IOException {
        var settings =
                Files.writeString(directory.resolve("클라이언트 ${HOME}.properties"), "client.id=a");
        try (var node = TestNodes.standalone(directory.resolve("data"))) {
            node.commands().run("topics create orders");
            run(
                    "profiles",
                    "set",
                    "here",
                    "-b",
                    node.bootstrap(),
                    "--command-config",
                    settings.toString());
            run("profiles", "set", "gone", "-b", "127.0.0.1:1");

            assertThat(run("topics", "list", "--profile", "here").output()).contains("orders");
            assertThat(run("topics", "list", "--profile", "gone").output()).contains("127.0.0.1:1");
            assertThat(run("topics", "list", "-b", node.bootstrap(), "--profile", "gone").output())
                    .contains("orders");
        }
    }

    @Test
    void storesThePasswordsFileButNotThePassword() throws IOException {
        var password = Files.writeString(directory.resolve("password.txt"), "swordfish");

        run(
                "profiles",
                "set",
                "prod",
                "-b",
                "a:1",
                "--user",
                "alice",
                "--user-password-file",
                password.toString());

        assertThat(run("profiles", "list", "--format", "json").output())
                .contains("\"user\":\"alice\"", "password.txt");
        assertThat(ProfileStore.ofUser().fileOf("prod")).content().doesNotContain("swordfish");
    }

    @Test
    void readsAFileThatAWindowsEditorSaved() throws IOException {
        save("edited", "bootstrap-server = a:1 \r\ntrust=ca.pem\r\nuser=\r\n".getBytes(UTF_16));

        var store = ProfileStore.ofUser();

        assertThat(store.read("edited"))
                .containsOnlyKeys("bootstrap-server", "trust")
                .containsEntry("bootstrap-server", "a:1")
                .containsEntry("trust", store.directory().resolve("ca.pem").toString());
    }

    @ParameterizedTest
    @CsvSource({
        "prod, bootstrap.servers=a:1, unknown key bootstrap.servers",
        "prod, user=alice, has no address",
        "prd, bootstrap-server=a:1, the profiles are prod",
        "../prod, bootstrap-server=a:1, not a valid profile name",
        "'', bootstrap-server=a:1, not a valid profile name"
    })
    void anUnusableProfileNeverFallsBackToTheDefaultCluster(
            String name, String content, String message) throws IOException {
        save("prod", content.getBytes(UTF_8));

        var result = run("topics", "delete", "orders", "--profile", name);

        assertThat(result.output()).contains(message);
        assertThat(result.status()).isEqualTo(ExitStatus.USAGE);
    }

    @Test
    void deletesAProfile() {
        run("profiles", "set", "prod", "-b", "a:1");

        run("profiles", "delete", "prod");

        assertThat(run("profiles", "list").output()).contains("There are no profiles");
    }

    @Test
    void aCommandNamesTheClusterThatItTakesFromTheDefaultProfile() {
        run("profiles", "set", "prod", "-b", "127.0.0.1:1");
        run("profiles", "use", "prod");

        assertThat(run("topics", "delete", "orders").output())
                .startsWith("Using the default profile prod (127.0.0.1:1).")
                .contains("Cannot connect to a broker at 127.0.0.1:1 ");
        assertThat(run("topics", "delete", "orders", "-b", "127.0.0.1:2").output())
                .doesNotContain("profile");
        assertThat(run("profiles", "list", "--format", "json").output())
                .contains("\"default\":true");
    }

    /// The result is the address, the user and whether there is a password file.
    @ParameterizedTest
    @CsvSource({
        "-Xa=b, OTHER=x, prod:1 alice true",
        "-bother:1, OTHER=x, other:1 null false",
        "--profile=test, OTHER=x, test:1 null false",
        "--user=bob, OTHER=x, prod:1 bob false",
        "-Xa=b, MOLDAU_PROFILE=test, test:1 null false",
        "-Xa=b, MOLDAU_BOOTSTRAP=localhost:9092, localhost:9092 null false",
        "-Xa=b, MOLDAU_USER_PASSWORD=x, prod:1 alice false"
    })
    void optionsAndTheEnvironmentOverrideTheDefaultProfile(
            String option, String variable, String expected) throws IOException {
        save("prod", "bootstrap-server=prod:1\nuser=alice\nuser-password-file=a".getBytes(UTF_8));
        save("test", "bootstrap-server=test:1".getBytes(UTF_8));
        run("profiles", "use", "prod");
        var pair = variable.split("=", 2);
        var command = new CommandLine(new ClientOptions());
        command.setDefaultValueProvider(new ProfileDefaults(Map.of(pair[0], pair[1])));

        command.parseArgs(option);

        var spec = command.getCommandSpec();
        assertThat(
                        "%s %s %s"
                                .formatted(
                                        spec.findOption("-b").getValue(),
                                        spec.findOption("--user").getValue(),
                                        spec.findOption("--user-password-file").getValue() != null))
                .isEqualTo(expected);
    }

    @Test
    void aRemovedDefaultProfileNeverFallsBackToTheDefaultCluster() throws IOException {
        run("profiles", "set", "prod", "-b", "127.0.0.1:1");
        run("profiles", "use", "prod");

        Files.delete(ProfileStore.ofUser().fileOf("prod"));

        var command = new CommandLine(new ClientOptions());
        command.setDefaultValueProvider(new ProfileDefaults(Map.of()));
        assertThatThrownBy(command::parseArgs).hasMessageContaining("prod no longer exists");
        assertThat(run("profiles", "list").status()).isEqualTo(ExitStatus.FAILURE);
    }

    @ParameterizedTest
    @CsvSource({"use, --none", "delete, prod"})
    void unsetsTheDefaultProfile(String command, String argument) {
        run("profiles", "set", "prod", "-b", "127.0.0.1:1");
        run("profiles", "use", "prod");

        assertThat(run("profiles", command, argument).output()).contains("no default profile");

        assertThat(ProfileStore.ofUser().defaultName()).isEmpty();
    }
}
