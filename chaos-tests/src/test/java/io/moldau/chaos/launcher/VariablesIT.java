package io.moldau.chaos.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.CliInvocation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The executable reads its variables as shells, Compose files and units set them.
class VariablesIT {
    @TempDir Path directory;

    @Test
    void theDataDirectoryFollowsHome() {
        assertThat(check(""))
                .contains(directory.resolve("home/.local/share/moldau").toString())
                .doesNotContain(directory.resolve("account").toString());
    }

    @Test
    void aTildeIsTheHome() {
        assertThat(check("~/data")).contains(directory.resolve("home/data/moldau").toString());
    }

    @Test
    void theFormerDefaultIsUsedAndNamedIfItHoldsData() throws IOException {
        var former = Files.createDirectories(directory.resolve("account/.local/share/moldau"));
        Files.createFile(former.resolve("data"));

        assertThat(check("")).contains(former.toString());
        // The invalid setting ends the start.
        assertThat(run("start", "", "num.partitions=x"))
                .contains("The data directory is %s,".formatted(former), "move");
    }

    @Test
    void anEmptyVariableIsNotSet() throws Exception {
        var variables = new HashMap<String, String>();
        Stream.of("USER", "USER_PASSWORD_FILE", "TRUST", "PROFILE", "LOG_FORMAT", "LOG_LEVEL")
                .forEach(name -> variables.put("MOLDAU_" + name, ""));
        try (var broker = AcceptanceSupport.startBroker("empty-variables")) {
            variables.put("MOLDAU_BOOTSTRAP", broker.bootstrap() + "\r");

            assertThat(CliInvocation.run(variables, "topics", "create", "a"))
                    .matches(result -> result.exitStatus() == 0)
                    .extracting(CliInvocation::output)
                    .asString()
                    .hasLineCount(1);
        }
    }

    private String check(String dataHome) {
        return run("check", dataHome, "num.partitions=1");
    }

    private String run(String command, String dataHome, String setting) {
        return CliInvocation.run(
                        Map.of(
                                "HOME",
                                directory.resolve("home").toString(),
                                "XDG_DATA_HOME",
                                dataHome,
                                "MOLDAU_JVM_OPTS",
                                "-Duser.home=" + directory.resolve("account")),
                        command,
                        "--override=" + setting,
                        "--listen=127.0.0.1:" + AcceptanceSupport.freePort(),
                        "--override=cluster.listen=127.0.0.1:" + AcceptanceSupport.freePort(),
                        "--override=admin.listen=none")
                .output();
    }
}
