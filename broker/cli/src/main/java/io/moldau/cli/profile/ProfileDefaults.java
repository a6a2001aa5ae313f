package io.moldau.cli.profile;

import io.moldau.cli.common.CliException;
import io.moldau.cli.common.ClientOptions;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/// Supplies the connection options that are not on the command line from the selected profile. They
/// take precedence over the environment.
public final class ProfileDefaults implements IDefaultValueProvider {
    @Override
    public @Nullable String defaultValue(ArgSpec argument) {
        if (!(argument instanceof OptionSpec option)) {
            return null;
        }
        var key = option.longestName().replaceFirst("^-+", "");
        var selection = option.command().findOption(ClientOptions.PROFILE);
        if (selection == null || !ProfileStore.KEYS.contains(key)) {
            return null;
        }
        String name =
                selection.getValue() == null
                        ? System.getenv("MOLDAU_PROFILE")
                        : selection.getValue();
        if (name == null || (name.isEmpty() && selection.getValue() == null)) {
            return null;
        }
        try {
            var value = ProfileStore.ofUser().read(name).get(key);
            // picocli would expand ${NAME} in a default value.
            return value == null ? null : value.replace("${", "$${");
        } catch (CliException invalid) {
            throw new ParameterException(
                    option.command().commandLine(), invalid.getMessage(), invalid);
        }
    }
}
