package io.moldau.cli.completion;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// The words that can follow one command.
///
/// @param path the command's name with those of its parents, such as `moldau topics list`
/// @param takesNames whether a positional argument can be a [NameKind]
record CommandCompletions(
        String path, List<Word> subcommands, List<Flag> options, boolean takesNames) {
    record Word(String text, String description) {}

    /// What follows an option.
    enum Value {
        NONE,
        TEXT,
        FILE,
        CHOICE,
        NAME
    }

    record Flag(List<String> names, String description, Value value, List<String> choices) {}

    /// Returns the completions of a command and of all commands below it.
    static List<CommandCompletions> ofTree(CommandSpec command) {
        var visible =
                command.subcommands().values().stream()
                        .map(child -> child.getCommandSpec())
                        .filter(child -> !child.usageMessage().hidden())
                        .distinct()
                        .toList();
        var all = new ArrayList<CommandCompletions>();
        all.add(
                new CommandCompletions(
                        command.qualifiedName(),
                        visible.stream()
                                .map(child ->
                                        new Word(
                                                child.name(),
                                                summary(child.usageMessage().description())))
                                .toList(),
                        command.options().stream()
                                .filter(option -> !option.hidden())
                                .map(CommandCompletions::flag)
                                .toList(),
                        NameKind.isPositionalOf(command)));
        visible.forEach(child -> all.addAll(ofTree(child)));
        return all;
    }

    private static Flag flag(OptionSpec option) {
        var choices = choices(option);
        Value value;
        if (option.arity().min() == 0) {
            value = Value.NONE;
        } else if (NameKind.of(option).isPresent()) {
            value = Value.NAME;
        } else if (!choices.isEmpty()) {
            value = Value.CHOICE;
        } else {
            value = option.paramLabel().matches(".*(FILE|DIR|PATH).*") ? Value.FILE : Value.TEXT;
        }
        return new Flag(List.of(option.names()), summary(option.description()), value, choices);
    }

    private static List<String> choices(OptionSpec option) {
        if (option.paramLabel().matches("[\\w-]+(\\|[\\w-]+)+")
                && !option.paramLabel().matches(".*[A-Z].*")) {
            return List.of(option.paramLabel().split("\\|", -1));
        }
        return option.type().isEnum()
                ? Arrays.stream(option.type().getEnumConstants())
                        .map(constant -> constant.toString().toLowerCase(Locale.ROOT))
                        .toList()
                : List.of();
    }

    /// Returns the first clause. It excludes defaults, which can come from the environment.
    private static String summary(String[] description) {
        return String.join(" ", description).split("\\.(\\s|$)|;| \\(|%n", 2)[0];
    }

    /// Returns the subcommands and all names of the options.
    List<Word> words() {
        var words = new ArrayList<>(subcommands);
        options.forEach(option ->
                option.names().forEach(name -> words.add(new Word(name, option.description()))));
        return words;
    }
}
