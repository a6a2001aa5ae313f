package io.moldau.cli.endpoint;

import io.moldau.cli.common.AdminCommand;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// A command that also uses the admin API.
public abstract class DiagnosticsCommand extends AdminCommand {
    @Option(
            names = "--admin",
            split = ",",
            paramLabel = "HOST:PORT,…",
            defaultValue = "${bundle:MOLDAU_ADMIN}",
            description =
                    "admin endpoints to try before the Kafka listeners; HTTPS with --trust, unless they start with http://")
    private @Nullable List<String> endpoints;

    private @Nullable Diagnostics diagnostics;

    protected final Diagnostics diagnostics(Admin admin) {
        if (diagnostics == null) {
            var properties = client().properties(Map.of());
            var http = new EndpointHttp(properties);
            diagnostics =
                    new Diagnostics(
                            admin,
                            new EndpointLocator(
                                    admin,
                                    Objects.requireNonNullElse(endpoints, List.of()),
                                    http.clientUsesTls()),
                            http,
                            new ListenerPages(admin, properties));
        }
        return diagnostics;
    }
}
