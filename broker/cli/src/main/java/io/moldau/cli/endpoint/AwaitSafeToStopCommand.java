package io.moldau.cli.endpoint;

import io.moldau.cli.common.CliException;
import io.moldau.cli.common.ClientOptions;
import io.moldau.cli.common.ExitStatus;
import io.moldau.cli.common.MoldauCommand;
import io.moldau.cli.common.Poller;
import java.time.Duration;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// For stop hooks on machines without an HTTPS client. It does not connect to a Kafka listener.
@Command(
        name = "await-safe-to-stop",
        description = {
            "Wait until a node's /safe-to-stop agrees or waiting cannot help, and print that response, which is JSON.",
            "The exit status is 12 if waiting would still help at the timeout."
        })
public final class AwaitSafeToStopCommand extends MoldauCommand {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    @Parameters(
            paramLabel = "ENDPOINT",
            description = "the node's admin endpoint, as a URL or HOST:PORT; HTTPS with --trust")
    private String endpoint;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            defaultValue = "300",
            description = "longest wait (default: ${DEFAULT-VALUE})")
    private int timeoutSeconds;

    @Mixin private ClientOptions client;

    @Override
    protected int run() throws InterruptedException {
        var http = new EndpointHttp(client.properties(Map.of()));
        var url = EndpointLocator.url(http.clientUsesTls(), endpoint);
        var poller = new Poller(POLL_INTERVAL, timeoutSeconds);
        var response = read(http, url);
        if (mustWait(response)) {
            printNotice("Waiting for other nodes to return or to catch up: " + response);
        }
        while (mustWait(response) && !poller.isLastAttempt()) {
            poller.awaitNext();
            response = read(http, url);
        }
        session().out().println(response);
        return mustWait(response) ? ExitStatus.NOT_REMOVABLE : ExitStatus.OK;
    }

    private static String read(EndpointHttp http, String url) {
        var response = http.get(url, "/safe-to-stop");
        if (!response.body().startsWith("{\"safe\":")) {
            throw CliException.failure(
                    "%s cannot tell whether it is safe to stop (status %s): %s"
                            .formatted(url, response.status(), response.body().strip()));
        }
        return response.body().strip();
    }

    /// Earlier versions omit `waitingHelps`. Topic names cannot contain quotes.
    private static boolean mustWait(String response) {
        return response.contains("\"safe\":false") && !response.contains("\"waitingHelps\":false");
    }
}
