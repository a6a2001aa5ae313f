package io.moldau.cli.admin;

import io.moldau.broker.acl.NameSpelling;
import io.moldau.broker.text.ShellWords;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.CommandGroup;
import io.moldau.cli.common.Lookups;
import io.moldau.cli.common.PasswordSource;
import io.moldau.cli.text.Table;
import io.moldau.metadata.SaltedCredential;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialAlteration;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.errors.ResourceNotFoundException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "users",
        description = "List, add and remove SCRAM users, and change their passwords.",
        subcommands = {
            UsersCommand.ListUsers.class,
            UsersCommand.AddUser.class,
            UsersCommand.ChangePassword.class,
            RemoveUsersCommand.class
        })
public final class UsersCommand extends CommandGroup {
    /// A new user gets both mechanisms, so that any SCRAM client can authenticate.
    public static final List<ScramMechanism> ALL_MECHANISMS =
            List.of(ScramMechanism.SCRAM_SHA_256, ScramMechanism.SCRAM_SHA_512);

    /// Returns an empty list if the user does not exist.
    static List<ScramMechanism> mechanisms(String name, Admin admin) throws Exception {
        var described = admin.describeUserScramCredentials(List.of(name)).description(name);
        return Lookups.find(described, ResourceNotFoundException.class).stream()
                .flatMap(user -> user.credentialInfos().stream())
                .map(ScramCredentialInfo::mechanism)
                .toList();
    }

    private static void upsertCredentials(
            String name, String password, List<ScramMechanism> mechanisms, Admin admin)
            throws Exception {
        var alterations = new ArrayList<UserScramCredentialAlteration>();
        for (var mechanism : mechanisms) {
            var info = new ScramCredentialInfo(mechanism, SaltedCredential.ITERATIONS_DEFAULT);
            alterations.add(new UserScramCredentialUpsertion(name, info, password));
        }
        admin.alterUserScramCredentials(alterations).all().get();
    }

    static CliException unknownUser(String name) {
        return CliException.failure("There is no user %s.".formatted(name));
    }

    /// The password option of the commands that set a password.
    static final class NewPassword {
        private static final String OPTION = "--password-file";

        @Option(
                names = OPTION,
                paramLabel = "FILE",
                description =
                        "file whose first line is the password (default: MOLDAU_PASSWORD, or a"
                                + " prompt)")
        private Path file;

        String read(String user) {
            return new PasswordSource(file, "MOLDAU_PASSWORD", OPTION)
                    .readNew(user, System.getenv());
        }
    }

    @Command(name = "list", description = "List all users and their SCRAM mechanisms.")
    static final class ListUsers extends AdminCommand {
        @Override
        protected void run(Admin admin) throws Exception {
            var users = new ArrayList<>(admin.describeUserScramCredentials().all().get().values());
            users.sort(Comparator.comparing(user -> user.name()));
            var table = new Table("user", "mechanism", "iterations");
            for (var user : users) {
                for (var info : user.credentialInfos()) {
                    table.row(user.name(), info.mechanism().mechanismName(), info.iterations());
                }
            }
            print(table, "There are no users. Add one with: moldau users add NAME");
        }
    }

    @Command(
            name = "add",
            description = {
                "Add a user, which can then authenticate on every node.",
                "Credentials are created for SCRAM-SHA-256 and SCRAM-SHA-512."
            })
    static final class AddUser extends AdminCommand {
        @Parameters(paramLabel = "NAME", description = "user name")
        private String name;

        @Mixin private NewPassword password;

        @Override
        protected void run(Admin admin) throws Exception {
            CliException.rejectUsage(NameSpelling.scramUserProblem(name));
            requireNew(admin);
            var secret = password.read(name);
            requireNew(admin); // A prompt can stay open for long.
            upsertCredentials(name, secret, ALL_MECHANISMS, admin);
            printStatus("Added %s.".formatted(name));
        }

        private void requireNew(Admin admin) throws Exception {
            if (!mechanisms(name, admin).isEmpty()) {
                throw CliException.failure(
                        "User %s already exists; change the password with: moldau users password %s"
                                .formatted(name, ShellWords.quote(name)));
            }
        }
    }

    @Command(
            name = "password",
            description =
                    "Change a user's password. Connections that have used the old one are closed.")
    static final class ChangePassword extends AdminCommand {
        @Parameters(paramLabel = "NAME", description = "user name")
        private String name;

        @Mixin private NewPassword password;

        @Override
        protected void run(Admin admin) throws Exception {
            var _ = existingMechanisms(admin);
            var secret = password.read(name);
            // A prompt can stay open for long, and the request would add a removed user again.
            upsertCredentials(name, secret, existingMechanisms(admin), admin);
            printStatus("Changed the password of %s.".formatted(name));
        }

        private List<ScramMechanism> existingMechanisms(Admin admin) throws Exception {
            var mechanisms = mechanisms(name, admin);
            if (mechanisms.isEmpty()) {
                throw unknownUser(name);
            }
            return mechanisms;
        }
    }
}
