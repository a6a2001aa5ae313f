package io.moldau.chaos.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.released.InterfaceNames.Kind;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/// Collects the [InterfaceNames] of one running node and of its version's command line.
final class InterfaceProbe {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Pattern SUBCOMMAND = Pattern.compile("(?m)^  ([a-z][a-z-]*)\\b");
    private static final Pattern OPTION =
            Pattern.compile("(?m)^ {1,7}\\*? ?(?:(-\\w)\\b,? ?)?(--[\\w-]+)?");

    private final VersionedCli cli;
    private final String bootstrap;
    private final int adminPort;
    private final InterfaceNames names = new InterfaceNames();
    private final Set<String> linesRun = new TreeSet<>();

    InterfaceProbe(VersionedCli cli, String bootstrap, int adminPort) {
        this.cli = cli;
        this.bootstrap = bootstrap;
        this.adminPort = adminPort;
    }

    InterfaceNames names() {
        return names;
    }

    /// Adds a command, its flags and its subcommands from their help texts.
    ///
    /// @param command empty for `moldau` itself
    void readHelp(String command) throws ReflectiveOperationException {
        var help = cli.run(command + " --help");
        assertThat(help.exitStatus()).as("%s --help: %s", command, help.err()).isZero();
        names.of(Kind.COMMAND).add(command);
        for (var option : OPTION.matcher(help.out()).results().toList()) {
            for (int group = 1; group <= 2; group++) {
                if (option.group(group) != null) {
                    names.of(Kind.FLAG).add(command + " " + option.group(group));
                }
            }
        }
        // The list of `moldau` itself has several groups, each with a heading.
        var heading = Pattern.compile(command.isEmpty() ? "\n[A-Z][^\n]*:\n" : "\nCommands:\n");
        for (var list : heading.matcher(help.out()).results().toList()) {
            var section = help.out().substring(list.start()).split("\n\n", -1)[0];
            for (var subcommand : SUBCOMMAND.matcher(section).results().toList()) {
                // The stored release does not contain the classes of this command.
                if (!subcommand.group(1).equals("chaos")) {
                    readHelp((command + " " + subcommand.group(1)).strip());
                }
            }
        }
    }

    /// Returns the commands that have `--format` and have not been run.
    Set<String> commandsNotRun() {
        var commands = new TreeSet<>(names.of(Kind.COMMAND));
        commands.removeIf(command ->
                !names.of(Kind.FLAG).contains(command + " --format")
                        || linesRun.stream()
                                .anyMatch(line -> (line + " ").startsWith(command + " ")));
        return commands;
    }

    /// Runs a command that must succeed and may print nothing.
    void run(String line) throws Exception {
        record(line, cli.run(line + " --format json -b " + bootstrap));
    }

    /// Like [#run], for a command that does not connect to a cluster.
    void runOffline(String line) throws Exception {
        record(line, cli.run(line + " --format json"));
    }

    /// Runs a check that prints its findings and exits with this status.
    void runFailingCheck(String line, int status) throws Exception {
        assertThat(record(line, cli.run(line + " --format json -b " + bootstrap), status))
                .as(line)
                .isTrue();
    }

    /// Repeats a command until it prints a field, because an empty result would compare nothing.
    void query(String line) {
        await(line)
                .atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .untilAsserted(() ->
                        assertThat(record(line, cli.run(line + " --format json -b " + bootstrap)))
                                .as(line)
                                .isTrue());
    }

    /// Runs a command that cannot succeed in a cluster of one node.
    void runRejected(String line) throws ReflectiveOperationException {
        var result = cli.run(line + " --format json -b " + bootstrap);
        assertThat(result.exitStatus()).as("%s: %s", line, result).isEqualTo(1);
        linesRun.add(line);
    }

    private boolean record(String line, VersionedCli.Result result) throws IOException {
        return record(line, result, 0);
    }

    private boolean record(String line, VersionedCli.Result result, int status) throws IOException {
        assertThat(result.exitStatus()).as("%s: %s", line, result).isEqualTo(status);
        linesRun.add(line);
        // File names differ between the two versions' runs.
        return names.addJsonFields(line.replaceAll(" /\\S+", ""), result.out());
    }

    /// Requests a route and adds it with its status and content type.
    void request(String route) throws IOException, InterruptedException {
        send(route, HttpRequest.newBuilder());
    }

    void requestAs(String user, String password, String route)
            throws IOException, InterruptedException {
        var credentials =
                Base64.getEncoder()
                        .encodeToString((user + ":" + password).getBytes(StandardCharsets.UTF_8));
        send(route, HttpRequest.newBuilder().header("Authorization", "Basic " + credentials));
    }

    private void send(String route, HttpRequest.Builder request)
            throws IOException, InterruptedException {
        var uri = URI.create("http://127.0.0.1:" + adminPort + route);
        try (var client = HttpClient.newHttpClient()) {
            var response =
                    client.send(
                            request.uri(uri).timeout(TIMEOUT).build(),
                            HttpResponse.BodyHandlers.ofString());
            assertThat(response.statusCode()).as("%s: %s", route, response.body()).isIn(200, 503);
            var type = response.headers().firstValue("Content-Type").orElseThrow();
            names.of(Kind.ROUTE).add("%s: %s %s".formatted(route, response.statusCode(), type));
            if (route.equals("/metrics")) {
                names.addMetrics(response.body());
            } else if (type.contains("json")) {
                names.addJsonFields(route, response.body());
            } else if (response.body().contains("\t")) {
                names.addColumns(route, response.body());
            }
        }
    }
}
