package io.moldau.broker.admin.resource;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.admin.json.JsonReader;
import io.moldau.broker.admin.json.JsonType;
import io.moldau.broker.admin.json.JsonWriter;
import io.moldau.broker.admin.model.ApiError;
import io.moldau.broker.admin.model.Empty;
import io.moldau.broker.admin.model.PageQuery;
import io.moldau.broker.admin.model.SessionModel;
import io.moldau.broker.admin.model.SessionModel.LoginRequest;
import io.moldau.broker.admin.model.TopicModel.CreateTopicRequest;
import io.moldau.broker.admin.route.ApiRoute;
import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.broker.admin.route.RequestBinding;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.util.Base64;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import javax.net.SocketFactory;

/// An HTTP client for the admin API. Unlike the JDK's clients, it can send any header.
public record ApiTestClient(int port, Map<String, String> headers, SocketFactory sockets) {
    /// The first page in the default order.
    public static final PageQuery FIRST_PAGE = new PageQuery(null, null, false, null, null);

    /// @param headers by name in lower case
    public record Response(int status, Map<String, String> headers, String body) {
        public String code() {
            return status == 200
                    ? "OK"
                    : ((ApiError)
                                    JsonReader.readResponse(
                                            JsonType.of(ApiError.class), body.getBytes(UTF_8)))
                            .code();
        }
    }

    public ApiTestClient with(String name, String value) {
        var changed = new HashMap<>(headers);
        changed.put(name, value);
        return new ApiTestClient(port, changed, sockets);
    }

    public ApiTestClient withPassword(String user, String password) {
        return with(
                "Authorization",
                "Basic "
                        + Base64.getEncoder()
                                .encodeToString((user + ":" + password).getBytes(UTF_8)));
    }

    /// Returns a client with a new session, like a browser.
    public ApiTestClient login(String user, String password) {
        var response = send(ApiRoutes.LOGIN, new LoginRequest(user, password, null));
        assertThat(response.status()).as(response.body()).isEqualTo(200);
        return with("Cookie", response.headers().get("set-cookie").split(";", 2)[0]).withToken();
    }

    public ApiTestClient withToken() {
        return with(SessionModel.TOKEN_HEADER, call(ApiRoutes.SESSION, new Empty()).csrfToken());
    }

    public void createTopic(
            String name, int partitions, int replicas, Map<String, String> configs) {
        call(ApiRoutes.CREATE_TOPIC, new CreateTopicRequest(name, partitions, replicas, configs));
    }

    /// Sends a request that must succeed.
    public <Q, S> S call(ApiRoute<Q, S> route, Q request) {
        var response = send(route, request);
        assertThat(response.status()).as("%s: %s", route, response.body()).isEqualTo(200);
        return route.readResponse(response.body().getBytes(UTF_8));
    }

    public <Q> Response send(ApiRoute<Q, ?> route, Q request) {
        return send(
                route.method(),
                RequestBinding.target(route, request),
                route.hasBody() ? JsonWriter.write(route.request(), request) : "");
    }

    public Response send(String method, String target, String body) {
        var bytes = body.getBytes(UTF_8);
        var all =
                new HashMap<>(
                        Map.of(
                                "Host",
                                "127.0.0.1:" + port,
                                "Connection",
                                "close",
                                "Content-Length",
                                Integer.toString(bytes.length)));
        all.putAll(headers);
        var head = new StringBuilder(method + " " + target + " HTTP/1.1\r\n");
        all.forEach((name, value) -> head.append(name).append(": ").append(value).append("\r\n"));
        try (var socket = sockets.createSocket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(30_000);
            socket.getOutputStream().write((head + "\r\n" + body).getBytes(UTF_8));
            var parts =
                    new String(socket.getInputStream().readAllBytes(), UTF_8).split("\r\n\r\n", 2);
            var received =
                    parts[0].lines()
                            .skip(1)
                            .map(line -> line.split(": ", 2))
                            .collect(
                                    Collectors.toMap(
                                            pair -> pair[0].toLowerCase(Locale.ROOT),
                                            pair -> pair[1],
                                            (first, second) -> first + ", " + second));
            return new Response(Integer.parseInt(parts[0].split(" ", 3)[1]), received, parts[1]);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
