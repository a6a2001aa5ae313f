package io.moldau.cli.completion;

import static io.moldau.cli.TestCommands.printingTo;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.cli.Main;
import io.moldau.cli.common.CliSession;
import io.moldau.testing.Prerequisites;
import io.moldau.testing.Tier;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the scripts in the real shells. `$LINE` is the text before the cursor.
class CompletionCommandTest {
    @TempDir Path directory;

    @Test
    void completesInBash() throws Exception {
        assertCompletes(
                "bash",
                """
                source ./script
                read -ra COMP_WORDS <<< "$LINE"
                [[ $LINE == *' ' ]] && COMP_WORDS+=('')
                COMP_CWORD=$((${#COMP_WORDS[@]} - 1))
                COMP_LINE=$LINE COMP_POINT=${#LINE}
                moldau() { cat > request; cat names; }
                _moldau moldau "${COMP_WORDS[COMP_CWORD]}"
                printf '%s\\n' "${COMPREPLY[@]}"
                """);
    }

    /// zsh completes only in a terminal, so the test replaces the function that shows the matches.
    @Test
    @Tag(Tier.FULL)
    void completesInZsh() throws Exception {
        assertCompletes(
                "zsh",
                """
                autoload -U compinit && compinit -D -u
                source ./script
                _describe() { print -l -- ${(M)${${(P)2}%%:*}:#${words[CURRENT]}*} }
                compadd() { print -rl -- ${(P)2} }
                moldau() { cat > request; cat names }
                words=("${(@s: :)LINE}")
                CURRENT=$#words
                $_comps[moldau]
                true
                """);
    }

    @Test
    @Tag(Tier.FULL)
    void completesInFish() throws Exception {
        assertCompletes(
                "fish",
                "function moldau; cat > request; cat names; end; eval (cat script | string collect); complete -C $LINE | cut -f1");
    }

    private void assertCompletes(String shell, String driver) throws Exception {
        Prerequisites.require(
                Stream.of(System.getenv("PATH").split(":", -1))
                        .anyMatch(bin -> Files.isExecutable(Path.of(bin, shell))),
                shell + " is not installed");
        var script = new ByteArrayOutputStream();
        Main.run(
                new CliSession(
                        InputStream.nullInputStream(), printingTo(script), System.err, false),
                "completion",
                shell);
        Files.write(directory.resolve("script"), script.toByteArray());

        assertThat(complete(shell, driver, "moldau topi")).containsExactly("topics");
        assertThat(complete(shell, driver, "moldau cluster "))
                .contains("health", "upgrade")
                .doesNotContain("topics");
        assertThat(complete(shell, driver, "moldau topics create orders --parti"))
                .containsExactly("--partitions");
        assertThat(complete(shell, driver, "moldau topics list --format "))
                .containsExactlyInAnyOrder("table", "json");
        assertThat(complete(shell, driver, "moldau topics list --user ")).isEmpty();
        assertThat(directory.resolve("request")).doesNotExist();

        Files.writeString(directory.resolve("names"), "$(touch executed) *\n");
        for (var line : List.of("moldau groups describe -b a:1 ", "moldau consume orders -G ")) {
            assertThat(complete(shell, driver, line)).containsExactly("$(touch executed) *");
            assertThat(directory.resolve("request")).content().startsWith(line + "\0\0");
        }
        assertThat(directory.resolve("executed")).doesNotExist();
    }

    private List<String> complete(String shell, String driver, String line) throws Exception {
        var builder =
                new ProcessBuilder(shell, "-c", driver)
                        .directory(directory.toFile())
                        .redirectErrorStream(true);
        builder.environment().put("LINE", line);
        builder.environment().put("HOME", directory.toString());
        var process = builder.start();
        var output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output.lines().filter(word -> !word.isEmpty()).toList();
    }
}
