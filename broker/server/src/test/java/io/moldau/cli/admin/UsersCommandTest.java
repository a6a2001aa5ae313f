package io.moldau.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.app.BrokerNode;
import io.moldau.broker.app.InProcessNodes;
import io.moldau.cli.Main;
import io.moldau.cli.common.CliSession;
import io.moldau.cli.common.ExitStatus;
import io.moldau.cli.common.PasswordSource;
import io.moldau.cli.node.InitialUserOptions;
import io.moldau.metadata.UserImage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// `moldau users`, and the users that are created at startup.
class UsersCommandTest {
    @TempDir Path directory;
    private BrokerNode node;
    private Path password;

    private record Result(int status, String text) {}

    @BeforeEach
    void startWithAnAdmin() throws IOException {
        password = Files.writeString(directory.resolve("password"), "first secret\n");
        node = startNode();
    }

    private BrokerNode startNode() {
        return InProcessNodes.startNode(
                Map.of("log.dir", directory.resolve("data").toString()),
                users("--admin-user", "root", "--admin-password-file", password.toString()));
    }

    private static List<UserImage> users(String... options) {
        var initialUsers = new InitialUserOptions();
        new CommandLine(initialUsers).parseArgs(options);
        return initialUsers.users(Map.of());
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private Result run(String line) {
        var out = new ByteArrayOutputStream();
        var stream = new PrintStream(out, true, StandardCharsets.UTF_8);
        var session = new CliSession(InputStream.nullInputStream(), stream, stream, false);
        var broker = " -b 127.0.0.1:" + node.listeners().getFirst().port();
        int status = Main.run(session, (line + broker).split(" ", -1));
        return new Result(status, out.toString(StandardCharsets.UTF_8));
    }

    @Test
    void rejectsANameThatCannotLogIn() {
        assertThat(run("users add zoë --password-file " + password).text())
                .contains("could not log in, because SCRAM accepts only ASCII")
                .doesNotContain("Added");
    }

    @Test
    void aNewPasswordDoesNotAddAUserThatWasRemovedWhileTheCommandWaitedForIt() throws Exception {
        run("users add edu --password-file " + password);

        var result = runWaitingForThePassword("users password edu", "users remove edu");

        assertThat(result.text()).contains("There is no user edu.");
        assertThat(run("users list").text()).doesNotContain("edu");
    }

    @Test
    void addingDoesNotReplaceAUserThatWasAddedWhileTheCommandWaitedForThePassword()
            throws Exception {
        var result =
                runWaitingForThePassword(
                        "users add edu", "users add edu --password-file " + password);

        assertThat(result.text()).contains("User edu already exists");
    }

    private Result runWaitingForThePassword(String line, String meanwhile) throws Exception {
        var pipe = directory.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
        var waiting = CompletableFuture.supplyAsync(() -> run(line + " --password-file " + pipe));
        // A pipe opens only when it has a reader.
        try (var writer = Files.newBufferedWriter(pipe)) {
            assertThat(run(meanwhile).status()).isZero();
            writer.write("second secret\n");
        }
        return waiting.get();
    }

    @Test
    void addsListsChangesAndRemovesAUser() {
        var passwordOption = " --password-file " + password;

        assertThat(run("users add edu" + passwordOption).text()).isEqualTo("Added edu.\n");
        assertThat(run("users list").text())
                .containsPattern("edu +SCRAM-SHA-256 +8192")
                .containsPattern("edu +SCRAM-SHA-512 +8192");
        assertThat(run("users list --format json").text())
                .contains("\"user\":\"edu\"")
                .doesNotContain("secret");
        assertThat(run("users password edu" + passwordOption).text())
                .isEqualTo("Changed the password of edu.\n");
        assertThat(run("users remove edu").text()).isEqualTo("Removed edu.\n");
        assertThat(run("users list").text()).doesNotContain("edu");
    }

    @Test
    void rejectsAddingAnExistingUserAndChangingAnUnknownOne() {
        var passwordOption = " --password-file " + password;

        assertThat(run("users add root" + passwordOption).text())
                .contains("moldau users password root");
        assertThat(run("users password edu" + passwordOption))
                .isEqualTo(new Result(ExitStatus.FAILURE, "moldau: There is no user edu.\n"));
        assertThat(run("users remove edu").status()).isEqualTo(ExitStatus.FAILURE);
    }

    @Test
    void restartingWithTheSameAdminUserIsIdempotent() {
        // given
        run("users remove root");

        // when
        node.close();
        node = startNode();
        node.close();
        node = startNode();

        // then
        assertThat(run("users list").text()).containsPattern("root +SCRAM-SHA-512");
    }

    @Test
    void parsesTheAddScramSyntaxOfKafka() {
        var user = users("--add-scram", "SCRAM-SHA-256=[name=alice,password=a,b=c]").getFirst();

        assertThat(user.name()).isEqualTo("alice");
        assertThat(user.admin()).isFalse();
        assertThat(user.credentials()).hasSize(1);
    }

    @Test
    void addScramGivesOneUserBothMechanisms() {
        var users =
                users(
                        "--add-scram",
                        "SCRAM-SHA-256=[name=alice,password=a]",
                        "--add-scram",
                        "SCRAM-SHA-512=[name=alice,password=a]");

        assertThat(users).hasSize(1);
        assertThat(users.getFirst().credentials()).hasSize(2);
    }

    @Test
    void aMissingPasswordErrorNamesTheOptionAndTheVariable() {
        var withoutFile = new PasswordSource(null, "MOLDAU_PASSWORD", "--password-file");

        assertThatThrownBy(() -> withoutFile.readNew("edu", Map.of()))
                .hasMessage(
                        "No password for edu: specify a file with --password-file, or set"
                                + " MOLDAU_PASSWORD.");
        assertThat(withoutFile.readNew("edu", Map.of("MOLDAU_PASSWORD", "secret")))
                .isEqualTo("secret");
    }
}
