package io.moldau.cli.profile;

import io.moldau.broker.records.registry.RegistryConfig;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.CommandGroup;
import io.moldau.cli.common.ExitStatus;
import io.moldau.cli.common.FormattedCommand;
import io.moldau.cli.common.MoldauCommand;
import io.moldau.cli.text.Table;
import io.moldau.env.Environment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "profiles",
        description =
                "Store the address and credentials of a cluster under a name, for --profile and MOLDAU_PROFILE.",
        subcommands = {
            ProfilesCommand.ListProfiles.class,
            ProfilesCommand.SetProfile.class,
            ProfilesCommand.UseProfile.class,
            ProfilesCommand.DeleteProfile.class
        })
public final class ProfilesCommand extends CommandGroup {
    private static final String NO_DEFAULT =
            "There is no default profile now; commands without an address connect to localhost:9092.";

    @Command(name = "list", description = "List the profiles.")
    static final class ListProfiles extends FormattedCommand {
        @Override
        protected int run() {
            var store = ProfileStore.ofUser();
            var table =
                    new Table(
                            "profile",
                            "bootstrapServer",
                            "user",
                            "userPasswordFile",
                            "trust",
                            "commandConfig",
                            "default",
                            "schemaRegistry");
            var defaultName = store.defaultName();
            int status = ExitStatus.OK;
            var names = new TreeSet<>(store.names());
            defaultName.ifPresent(names::add); // Reports a default profile that was removed.
            for (var name : names) {
                try {
                    var options = store.read(name);
                    table.row(
                            name,
                            options.get(ProfileStore.BOOTSTRAP),
                            options.get(ProfileStore.USER),
                            options.get(ProfileStore.PASSWORD_FILE),
                            options.get(ProfileStore.TRUST),
                            options.get(ProfileStore.COMMAND_CONFIG),
                            defaultName.equals(Optional.of(name)),
                            options.get(ProfileStore.SCHEMA_REGISTRY));
                } catch (CliException invalid) {
                    printNotice("moldau: " + invalid.getMessage());
                    status = ExitStatus.FAILURE;
                }
            }
            if (asJson() || !table.isEmpty() || status == ExitStatus.OK) {
                print(
                        table,
                        "There are no profiles. Create one with: moldau profiles set NAME -b HOST:PORT");
            }
            return status;
        }
    }

    @Command(
            name = "set",
            description =
                    "Create or replace a profile. It stores the names of the files, not their content.")
    static final class SetProfile extends MoldauCommand {
        @Parameters(paramLabel = "NAME", description = "profile name")
        private String name;

        @Option(
                names = {"-b", "--bootstrap-server"},
                required = true,
                paramLabel = "HOST:PORT,…",
                description = "bootstrap servers")
        private String bootstrap;

        @Option(names = "--user", paramLabel = "NAME", description = "user to authenticate as")
        private String user;

        @Option(
                names = "--user-password-file",
                paramLabel = "FILE",
                description = "file whose first line is the password")
        private Path passwordFile;

        @Option(
                names = "--trust",
                paramLabel = "FILE",
                description = "PEM file with the certificates to trust")
        private Path trustFile;

        @Option(
                names = "--command-config",
                paramLabel = "FILE",
                description = "properties file with client settings")
        private Path configFile;

        @Option(
                names = "--schema-registry",
                paramLabel = "URL",
                description = "schema registry for consume and produce")
        private String registryUrl;

        @Override
        protected int run() {
            if (bootstrap.isBlank()) {
                throw CliException.usage(
                        "The address is empty; use HOST:PORT, such as localhost:9092.");
            }
            var options = new HashMap<>(Map.of(ProfileStore.BOOTSTRAP, bootstrap));
            if (user != null) {
                options.put(ProfileStore.USER, user);
            }
            if (registryUrl != null) {
                var _ = RegistryConfig.of(Map.of(RegistryConfig.URL, registryUrl));
                options.put(ProfileStore.SCHEMA_REGISTRY, registryUrl);
            }
            putFile(options, ProfileStore.PASSWORD_FILE, passwordFile);
            putFile(options, ProfileStore.TRUST, trustFile);
            putFile(options, ProfileStore.COMMAND_CONFIG, configFile);
            var store = ProfileStore.ofUser();
            store.write(name, options);
            session()
                    .out()
                    .println(
                            "Saved %s. Try: moldau cluster health --profile %s"
                                    .formatted(store.fileOf(name), name));
            return ExitStatus.OK;
        }

        private static void putFile(Map<String, String> options, String key, @Nullable Path file) {
            if (file == null) {
                return;
            }
            if (!Files.isReadable(file)) {
                throw CliException.usage("Cannot read %s, which --%s names.".formatted(file, key));
            }
            options.put(key, file.toAbsolutePath().toString());
        }
    }

    @Command(
            name = "use",
            description = {
                "Select the default profile, for commands that are given neither an address nor a profile.",
                "Each such command names the cluster on standard error."
            })
    static final class UseProfile extends MoldauCommand {
        @Parameters(paramLabel = "NAME", arity = "0..1", description = "profile name")
        private @Nullable String name;

        @Option(names = "--none", description = "use no default profile")
        private boolean none;

        @Override
        protected int run() {
            if (none == (name != null)) {
                throw CliException.usage(
                        "Specify either a profile or --none; moldau profiles list shows the default profile.");
            }
            var store = ProfileStore.ofUser();
            if (none) {
                store.unsetDefault();
                session().out().println(NO_DEFAULT);
                return ExitStatus.OK;
            }
            var address = store.read(name).get(ProfileStore.BOOTSTRAP);
            store.setDefault(name);
            session().out().println("The default profile is now %s (%s).".formatted(name, address));
            for (var variable :
                    List.of(ProfileDefaults.PROFILE_VARIABLE, ProfileDefaults.BOOTSTRAP_VARIABLE)) {
                if (Environment.ofProcess().has(variable)) {
                    printNotice(
                            "It does not apply while %s is set, as it is here."
                                    .formatted(variable));
                }
            }
            return ExitStatus.OK;
        }
    }

    @Command(name = "delete", description = "Delete a profile. The files that it names are kept.")
    static final class DeleteProfile extends MoldauCommand {
        @Parameters(paramLabel = "NAME", description = "profile name")
        private String name;

        @Override
        protected int run() {
            var store = ProfileStore.ofUser();
            store.delete(name);
            session().out().println("Deleted " + name + ".");
            if (store.defaultName().equals(Optional.of(name))) {
                store.unsetDefault();
                session().out().println(NO_DEFAULT);
            }
            return ExitStatus.OK;
        }
    }
}
