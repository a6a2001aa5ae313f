package io.moldau.cli.admin;

import io.moldau.cli.common.CommandGroup;
import io.moldau.cli.common.ExitStatus;
import io.moldau.cli.common.MoldauCommand;
import io.moldau.cli.endpoint.EndpointLocator;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "generate",
        description = "Generate Prometheus and Grafana configuration for monitoring a cluster.",
        subcommands = {
            GenerateCommand.Grafana.class,
            GenerateCommand.Prometheus.class,
            GenerateCommand.Alerts.class
        })
public final class GenerateCommand extends CommandGroup {
    /// Reads a template from the class path.
    static String template(String name) throws IOException {
        try (var file =
                GenerateCommand.class.getResourceAsStream("/io/moldau/cli/generate/" + name)) {
            return new String(
                    Objects.requireNonNull(file, name).readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Command(name = "grafana", description = "Print a Grafana dashboard.")
    static final class Grafana extends MoldauCommand {
        @Override
        protected int run() throws IOException {
            session().out().print(template("grafana.json"));
            return ExitStatus.OK;
        }
    }

    @Command(
            name = "prometheus",
            description = "Print a Prometheus configuration that scrapes the nodes.")
    static final class Prometheus extends MoldauCommand {
        @Parameters(
                paramLabel = "HOST:PORT",
                defaultValue = "localhost:9644",
                description =
                        "the nodes' admin endpoints (admin.listen), as Prometheus reaches them")
        private List<String> nodes;

        @Override
        protected int run() throws IOException {
            var targets =
                    nodes.stream()
                            .map(node -> EndpointLocator.parse(node).toString())
                            .collect(Collectors.joining("\", \"", "\"", "\""));
            session().out().print(template("prometheus.yml").replace("TARGETS", targets));
            return ExitStatus.OK;
        }
    }

    @Command(name = "alerts", description = "Print Prometheus alerting rules.")
    static final class Alerts extends MoldauCommand {
        @Override
        protected int run() throws IOException {
            session().out().print(template("alerts.yml"));
            return ExitStatus.OK;
        }
    }
}
