package io.moldau.cli.profile;

import static io.moldau.cli.CliFixture.printingTo;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.cli.CliFixture;
import io.moldau.cli.Main;
import io.moldau.cli.common.CliSession;
import io.moldau.cli.common.ExitStatus;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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
        try (var node = new CliFixture(directory.resolve("data"))) {
            node.run("topics create orders");
            run(
                    "profiles",
                    "set",
                    "here",
                    "-b",
                    node.address(),
                    "--command-config",
                    settings.toString());
            run("profiles", "set", "gone", "-b", "127.0.0.1:1");

            assertThat(run("topics", "list", "--profile", "here").output()).contains("orders");
            assertThat(run("topics", "list", "--profile", "gone").output()).contains("127.0.0.1:1");
            assertThat(run("topics", "list", "-b", node.address(), "--profile", "gone").output())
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
}
