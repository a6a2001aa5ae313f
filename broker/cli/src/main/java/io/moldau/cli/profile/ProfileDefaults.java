package io.moldau.cli.profile;

import io.moldau.cli.common.CliException;
import io.moldau.cli.common.ClientOptions;
import io.moldau.env.Environment;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/// Supplies the connection options that are not on the command line from a profile.
///
/// A profile that `--profile` or `MOLDAU_PROFILE` selects takes precedence over the environment.
/// The environment takes precedence over the default profile, which does not apply at all if an
/// address is given: its credentials must not be sent to another cluster.
public final class ProfileDefaults implements IDefaultValueProvider {
    static final String PROFILE_VARIABLE = "MOLDAU_PROFILE";
    static final String BOOTSTRAP_VARIABLE = "MOLDAU_BOOTSTRAP";

    private final Environment environment;

    public ProfileDefaults(Map<String, String> environment) {
        this.environment = new Environment(environment);
    }

    @Override
    public @Nullable String defaultValue(ArgSpec argument) {
        if (!(argument instanceof OptionSpec option)) {
            return null;
        }
        var key = option.longestName().replaceFirst("^-+", "");
        var command = option.command();
        if (!ProfileStore.KEYS.contains(key)) {
            return null;
        }
        try {
            return selectedProfile(command)
                    .or(() -> defaultProfile(command).filter(_ -> !isOverridden(command, key)))
                    .map(name -> ProfileStore.ofUser().read(name).get(key))
                    // picocli would expand ${NAME} in a default value.
                    .map(value -> value.replace("${", "$${"))
                    .orElse(null);
        } catch (CliException invalid) {
            throw new ParameterException(command.commandLine(), invalid.getMessage(), invalid);
        }
    }

    /// Returns a line that names the cluster if the parsed command takes it from the default
    /// profile, because neither the command line nor the environment shows it then.
    public Optional<String> notice(CommandSpec command) {
        return defaultProfile(command)
                .map(name ->
                        "Using the default profile %s (%s)."
                                .formatted(
                                        name,
                                        command.findOption(ProfileStore.BOOTSTRAP).getValue()));
    }

    private Optional<String> selectedProfile(CommandSpec command) {
        var option = command.findOption(ClientOptions.PROFILE);
        if (option == null) {
            return Optional.empty();
        }
        return Optional.<String>ofNullable(option.getValue())
                .or(() -> environment.get(PROFILE_VARIABLE));
    }

    private Optional<String> defaultProfile(CommandSpec command) {
        boolean applies =
                command.findOption(ClientOptions.PROFILE) != null
                        && selectedProfile(command).isEmpty()
                        && !isOverridden(command, ProfileStore.BOOTSTRAP);
        return applies ? ProfileStore.ofUser().defaultName() : Optional.empty();
    }

    private boolean isOverridden(CommandSpec command, String key) {
        return !command.findOption(key).originalStringValues().isEmpty()
                || switch (key) {
                    case ProfileStore.BOOTSTRAP -> environment.has(BOOTSTRAP_VARIABLE);
                    case ProfileStore.USER -> environment.has("MOLDAU_USER");
                    case ProfileStore.TRUST -> environment.has("MOLDAU_TRUST");
                    case ProfileStore.SCHEMA_REGISTRY -> environment.has("MOLDAU_SCHEMA_REGISTRY");
                    case ProfileStore.PASSWORD_FILE ->
                            environment.has("MOLDAU_USER_PASSWORD_FILE")
                                    || environment.has("MOLDAU_USER_PASSWORD")
                                    || isOverridden(command, ProfileStore.USER);
                    default -> false;
                };
    }
}
