package io.moldau.cli.completion;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// The names in a cluster that can complete an argument, which its label or option name states.
enum NameKind {
    TOPIC,
    GROUP,
    QUOTA,
    QUOTA_USER,
    QUOTA_CLIENT_ID,
    QUOTA_IP;

    /// The topics that these commands take do not exist.
    private static final Set<String> OTHER_TOPICS =
            Set.of("moldau topics create", "moldau topics undelete", "moldau topics purge");

    static Optional<NameKind> of(ArgSpec argument) {
        if (OTHER_TOPICS.contains(argument.command().qualifiedName())) {
            return Optional.empty();
        }
        var name = argument instanceof OptionSpec option ? option.longestName() : "";
        if (argument.paramLabel().matches("TOPIC\\b.*") || name.equals("--topic")) {
            return Optional.of(TOPIC);
        }
        if (argument.paramLabel().matches("GROUP\\b.*") || name.equals("--group")) {
            return Optional.of(GROUP);
        }
        return switch (name) {
            case "--for-user" -> Optional.of(QUOTA_USER);
            case "--for-client-id" -> Optional.of(QUOTA_CLIENT_ID);
            case "--for-ip" -> Optional.of(QUOTA_IP);
            default -> Optional.of(QUOTA).filter(_ -> argument.paramLabel().equals("QUOTA"));
        };
    }

    /// Returns the kind that the preceding positional argument states, as in `configs describe
    /// topic NAME`.
    static Optional<NameKind> afterResourceType(CommandSpec command, List<String> preceding) {
        if (!takesResourceType(command) || preceding.size() != 1) {
            return Optional.empty();
        }
        return switch (preceding.getFirst()) {
            case "topic", "topics" -> Optional.of(TOPIC);
            case "group", "groups" -> Optional.of(GROUP);
            default -> Optional.empty();
        };
    }

    /// Whether any positional argument of the command can be a name.
    static boolean isPositionalOf(CommandSpec command) {
        return takesResourceType(command)
                || command.positionalParameters().stream().anyMatch(each -> of(each).isPresent());
    }

    private static boolean takesResourceType(CommandSpec command) {
        return command.qualifiedName().startsWith("moldau configs ");
    }
}
