package io.moldau.chaos.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.security.KeyStore;
import java.time.Instant;
import java.util.Objects;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/// Mocks of AWS's services, for a network namespace of their own. It prints each request.
///
/// Port 8001 is STS, a container's credentials endpoint, the instance metadata service, an HTTP
/// proxy and an S3 server that rejects each request with a message that says who signed it. Port
/// 8443 is the same with TLS. Port 8002 is a proxy that rejects each tunnel.
public final class AwsMocks {
    private AwsMocks() {}

    /// @param args a key store and its password
    public static void main(String[] args) throws Exception {
        var loopback = InetAddress.ofLiteral("127.0.0.1");
        var keys = KeyManagerFactory.getInstance("PKIX");
        keys.init(
                KeyStore.getInstance(new File(args[0]), args[1].toCharArray()),
                args[1].toCharArray());
        var tls = SSLContext.getInstance("TLS");
        tls.init(keys.getKeyManagers(), null, null);
        var https =
                HttpsServer.create(new InetSocketAddress(loopback, 8443), 0, "/", AwsMocks::handle);
        https.setHttpsConfigurator(new HttpsConfigurator(tls));
        https.start();
        HttpServer.create(new InetSocketAddress(loopback, 8001), 0, "/", AwsMocks::handle).start();
        try (var proxy = new ServerSocket(8002, 0, loopback)) {
            System.out.println("ready");
            while (true) {
                try (var tunnel = proxy.accept()) {
                    new BufferedReader(new InputStreamReader(tunnel.getInputStream(), UTF_8))
                            .lines()
                            .takeWhile(line -> !line.isEmpty())
                            .forEach(System.out::println);
                    tunnel.getOutputStream()
                            .write("HTTP/1.1 403 Forbidden\r\n\r\n".getBytes(UTF_8));
                }
            }
        }
    }

    private static void handle(HttpExchange exchange) throws IOException {
        var path = exchange.getRequestURI().getPath();
        var body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
        var authorization =
                Objects.requireNonNullElse(
                        exchange.getRequestHeaders().getFirst("authorization"), "nobody");
        var caller = authorization.replaceAll(".*Credential=|/.*", "");
        System.out.println(exchange.getRequestMethod() + " " + exchange.getRequestURI());
        if (body.startsWith("Action=")) {
            var action = body.replaceAll("Action=|&.*", "");
            respond(
                    exchange,
                    200,
                    """
                    <%1$sResponse><%1$sResult><Credentials>
                      <AccessKeyId>role-of-%2$s</AccessKeyId><SecretAccessKey>hunter2</SecretAccessKey>
                      <SessionToken>session</SessionToken><Expiration>%3$s</Expiration>
                    </Credentials></%1$sResult></%1$sResponse>
                    """
                            .formatted(action, caller, Instant.now().plusSeconds(3_600)));
        } else if (path.equals("/container")) {
            respond(exchange, 200, keyJson("container-of-" + caller));
        } else if (path.endsWith("/node-role")) {
            respond(exchange, 200, keyJson("instance"));
        } else if (path.startsWith("/latest/")) {
            respond(exchange, 200, "node-role");
        } else {
            respond(
                    exchange,
                    403,
                    "<Error><Code>AccessDenied</Code><Message>signed by %s for %s</Message></Error>"
                            .formatted(caller, exchange.getRequestHeaders().getFirst("host")));
        }
    }

    private static String keyJson(String keyId) {
        return """
        {"AccessKeyId": "%s", "SecretAccessKey": "hunter2", "Token": "session", "Expiration": "%s"}
        """
                .formatted(keyId, Instant.now().plusSeconds(21_600));
    }

    private static void respond(HttpExchange exchange, int status, String body) throws IOException {
        exchange.sendResponseHeaders(status, 0);
        exchange.getResponseBody().write(body.getBytes(UTF_8));
        exchange.close();
    }
}
