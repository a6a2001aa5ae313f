package io.moldau.cli.completion;

import static java.util.stream.Collectors.joining;

import io.moldau.cli.completion.CommandCompletions.Flag;
import io.moldau.cli.completion.CommandCompletions.Value;
import io.moldau.cli.completion.CommandCompletions.Word;
import java.util.List;
import java.util.function.Function;

/// Renders the completion script for each shell. A script finds the current command among the words
/// before the cursor. It starts a process only for the names of topics and groups, and never
/// evaluates them.
record CompletionScripts(List<CommandCompletions> commands) {
    String bash() {
        return """
        _moldau_names() {
            local name before=${COMP_LINE:0:COMP_POINT}
            while IFS= read -r name; do COMPREPLY+=("$name"); done < <(
                printf '%%s\\0%%s\\0%%s' "${before%%"$2"}" "$2" "${COMP_LINE:COMP_POINT}" |
                    MOLDAU_NO_BUILD=1 "${1/#\\~/$HOME}" completion bash --names 2>/dev/null)
            ((${#COMPREPLY[@]}))
        }
        _moldau() {
            local command=moldau word words current=${COMP_WORDS[COMP_CWORD]}
            for word in "${COMP_WORDS[@]:1:COMP_CWORD-1}"; do
                case "$command $word" in %s) command="$command $word" ;; esac
            done
            COMPREPLY=()
            case "$command ${COMP_WORDS[COMP_CWORD-1]}" in
        %s
                *) case $command in
        %s
                esac ;;
            esac
            COMPREPLY=($(compgen -W "$words" -- "$current"))
        }
        complete -F _moldau moldau
        """
                .formatted(
                        paths("|"),
                        valueCases(option ->
                                switch (option.value()) {
                                    case CHOICE ->
                                            "words=" + quote(String.join(" ", option.choices()));
                                    case FILE -> "compopt -o default 2>/dev/null; return";
                                    case NAME -> "_moldau_names \"$@\"; return 0";
                                    case TEXT, NONE -> "return";
                                }),
                        commandCases(command ->
                                (command.takesNames()
                                                ? "[[ $current != -* ]] && _moldau_names \"$@\" && return; "
                                                : "")
                                        + "words="
                                        + quote(
                                                command.words().stream()
                                                        .map(Word::text)
                                                        .collect(joining(" ")))));
    }

    String zsh() {
        return """
        #compdef moldau
        _moldau_names() {
            local -a names
            names=(${(f)"$(printf '%%s \\0\\0 %%s' "${(j: :)words[1,CURRENT-1]}" "${(j: :)words[CURRENT+1,-1]}" |
                MOLDAU_NO_BUILD=1 "${${(Q)words[1]}/#\\~/$HOME}" completion zsh --names 2>/dev/null)"})
            compadd -a names
        }
        _moldau() {
            local command=moldau word
            local -a candidates
            for word in "${(@)words[2,CURRENT-1]}"; do
                case "$command $word" in %s) command="$command $word" ;; esac
            done
            case "$command ${words[CURRENT-1]}" in
        %s
                *) case $command in
        %s
                esac ;;
            esac
            _describe moldau candidates
        }
        if [[ $funcstack[1] == _moldau ]]; then _moldau "$@"; else compdef _moldau moldau; fi
        """
                .formatted(
                        paths("|"),
                        valueCases(option ->
                                switch (option.value()) {
                                    case CHOICE ->
                                            "candidates=(%s)"
                                                    .formatted(String.join(" ", option.choices()));
                                    case FILE -> "_files; return";
                                    case NAME -> "_moldau_names; return";
                                    case TEXT, NONE -> "return 1";
                                }),
                        commandCases(command ->
                                (command.takesNames()
                                                ? "[[ $words[CURRENT] != -* ]] && _moldau_names && return; "
                                                : "")
                                        + command.words().stream()
                                                .map(word ->
                                                        quote(
                                                                word.text()
                                                                        + ":"
                                                                        + word.description()))
                                                .collect(joining(" ", "candidates=(", ")"))));
    }

    String fish() {
        var script =
                new StringBuilder(
                        """
                        function __moldau_is
                            set -l current moldau
                            for word in (commandline -opc)[2..]
                                contains -- "$current $word" %s; and set current "$current $word"
                            end
                            test "$current" = "$argv"
                        end
                        function __moldau_names
                            set -l current (commandline -ct)
                            set -l program (string replace -r '^~' $HOME -- (commandline -opc)[1])
                            not string match -q -- '-*' "$current"; and type -q $program; or return
                            set -l before (commandline -cp | string collect)
                            set -l after (commandline -p | string collect)
                            set after (string sub -s (math (string length -- "$before") + 1) -- "$after")
                            printf '%%s\\0\\0%%s' "$before" "$after" |
                                MOLDAU_NO_BUILD=1 $program completion fish --names 2>/dev/null
                        end
                        complete -c moldau -f
                        """
                                .formatted(paths(" ")));
        for (var command : commands) {
            var prefix = "complete -c moldau -n " + quote("__moldau_is " + command.path());
            if (command.takesNames()) {
                script.append(prefix).append(" -a '(__moldau_names)'\n");
            }
            for (var word : command.subcommands()) {
                script.append(
                        "%s -a %s -d %s\n"
                                .formatted(prefix, word.text(), quoteForFish(word.description())));
            }
            for (var option : command.options()) {
                script.append(
                        "%s%s -d %s\n"
                                .formatted(
                                        prefix,
                                        fishOption(option),
                                        quoteForFish(option.description())));
            }
        }
        return script.toString();
    }

    private static String fishOption(Flag option) {
        var names =
                option.names().stream()
                        .map(name ->
                                name.startsWith("--")
                                        ? " -l " + name.substring(2)
                                        : (name.length() == 2 ? " -s " : " -o ")
                                                + name.substring(1))
                        .collect(joining());
        return names
                + switch (option.value()) {
                    case NONE -> "";
                    case TEXT -> " -x";
                    case NAME -> " -x -a '(__moldau_names)'";
                    case FILE -> " -r -F";
                    case CHOICE -> " -x -a " + quote(String.join(" ", option.choices()));
                };
    }

    private String paths(String separator) {
        return commands.stream()
                .skip(1)
                .map(command -> quote(command.path()))
                .collect(joining(separator));
    }

    /// Returns one branch of a `case` statement for each option that takes a value.
    private String valueCases(Function<Flag, String> action) {
        return commands.stream()
                .flatMap(command ->
                        command.options().stream()
                                .filter(option -> option.value() != Value.NONE)
                                .map(option ->
                                        "        %s) %s ;;"
                                                .formatted(
                                                        option.names().stream()
                                                                .map(name ->
                                                                        quote(
                                                                                command.path()
                                                                                        + " "
                                                                                        + name))
                                                                .collect(joining("|")),
                                                        action.apply(option))))
                .collect(joining("\n"));
    }

    private String commandCases(Function<CommandCompletions, String> action) {
        return commands.stream()
                .map(command ->
                        "            %s) %s ;;"
                                .formatted(quote(command.path()), action.apply(command)))
                .collect(joining("\n"));
    }

    private static String quote(String text) {
        return "'" + text.replace("'", "'\\''") + "'";
    }

    private static String quoteForFish(String text) {
        return quote(text.replace("\\", "\\\\"));
    }
}
