package io.moldau.chaos.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.testing.Prerequisites;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// A script in `broker/admin/src/test/js` that drives the console in headless Chromium.
public record BrowserScript(Path tools, String name, Path chromium) {
    /// Skips the test if the browser or the script's libraries are missing.
    public static BrowserScript named(String name) {
        var tools = AcceptanceSupport.checkout().resolve("broker/admin");
        var chromium =
                Stream.of(System.getenv("PATH").split(File.pathSeparator))
                        .map(directory -> Path.of(directory, "chromium"))
                        .filter(Files::isExecutable)
                        .findFirst();
        Prerequisites.require(chromium.isPresent(), "chromium is not installed");
        Prerequisites.require(
                Files.isDirectory(tools.resolve("node_modules")),
                "run 'npm ci' in the directory broker/admin");
        return new BrowserScript(tools, name, chromium.orElseThrow());
    }

    /// Runs the script, asserts that it succeeds and returns its output. Every wait of a script has
    /// a timeout, so the output ends.
    public List<String> run(URI admin, Consumer<String> onLine)
            throws IOException, InterruptedException {
        return run("http://" + admin.getAuthority(), onLine);
    }

    /// @param url the console's address, without the final slash
    List<String> run(String url, Consumer<String> onLine) throws IOException, InterruptedException {
        var script =
                new ProcessBuilder("node", "--test-reporter=tap", "src/test/js/" + name)
                        .directory(tools.toFile())
                        .redirectErrorStream(true);
        script.environment()
                .putAll(
                        Map.of(
                                "CONSOLE_URL",
                                url,
                                "CONSOLE_PASSWORD",
                                ConsoleWorkload.PASSWORD,
                                "CONSOLE_CHROMIUM",
                                chromium.toString(),
                                "CONSOLE_OUTPUT",
                                AcceptanceSupport.workDirectory()
                                        .resolve("console-screenshots")
                                        .toString()));
        var process = script.start();
        try (var output = process.inputReader(UTF_8)) {
            var lines = new ArrayList<String>();
            for (var line = output.readLine(); line != null; line = output.readLine()) {
                System.out.println(line);
                lines.add(line);
                onLine.accept(line);
            }
            assertThat(process.waitFor()).as("%s", String.join("\n", lines)).isZero();
            return lines;
        } finally {
            process.destroy();
        }
    }
}
