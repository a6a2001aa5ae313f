package io.moldau.chaos.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.testing.Prerequisites;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The admin endpoint with wget, curl, and Chromium behind nginx.
@Tag(Tier.FULL)
class HttpClientsIT {
    /// One process, which keeps the user of the test and writes only to its own directory.
    private static final String NGINX_CONF =
            """
            daemon off;
            master_process off;
            pid nginx.pid;
            events {}
            http {
                access_log off;
                client_body_temp_path temp;
                proxy_temp_path temp;
                fastcgi_temp_path temp;
                uwsgi_temp_path temp;
                scgi_temp_path temp;
                server {
                    listen 127.0.0.1:PORT;
                    include location.conf;
                }
            }
            """;

    @TempDir static Path directory;
    private static BrokerProcess broker;
    private static String address;
    private static Process nginx;
    private static int proxyPort;

    @BeforeAll
    static void start() throws Exception {
        address = "127.0.0.1:" + AcceptanceSupport.freePort();
        var settings = new ArrayList<>(ConsoleWorkload.SETTINGS);
        settings.add("admin.listen=" + address);
        broker = AcceptanceSupport.startBroker("http-clients", settings.toArray(String[]::new));
        Files.writeString(
                directory.resolve("record.json"),
                "{\"value\":{\"text\":\"%s\"}}".formatted("x".repeat(900_000)));
        curl("/topics", "--retry", "5", "--data", "{\"name\":\"large\",\"replicationFactor\":1}");
    }

    @AfterAll
    static void stop() {
        if (nginx != null) {
            nginx.destroyForcibly().onExit().join();
        }
        if (broker != null) {
            broker.close();
        }
    }

    private static ProcessBuilder command(String program, List<String> arguments) {
        var path =
                Stream.concat(
                                Stream.of(System.getenv("PATH").split(File.pathSeparator)),
                                Stream.of("/usr/sbin"))
                        .map(each -> Path.of(each, program))
                        .filter(Files::isExecutable)
                        .findFirst();
        Prerequisites.require(path.isPresent(), program + " is not installed");
        var line = new ArrayList<>(arguments);
        line.addFirst(path.orElseThrow().toString());
        return new ProcessBuilder(line).directory(directory.toFile()).redirectErrorStream(true);
    }

    private static String request(
            String program, List<String> common, String path, String... options) throws Exception {
        var arguments = new ArrayList<>(common);
        arguments.addAll(List.of(options));
        arguments.add("http://" + address + "/api/v1" + path);
        var process = command(program, arguments).start();
        var output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as("%s", output).isZero();
        return output;
    }

    private static String curl(String path, String... options) throws Exception {
        return request(
                "curl",
                List.of(
                        "-sS",
                        "--fail-with-body",
                        "--noproxy",
                        "*",
                        "--max-time",
                        "120",
                        "--user",
                        "admin:" + ConsoleWorkload.PASSWORD),
                path,
                options);
    }

    private static String wget(String path, String... options) throws Exception {
        return request(
                "wget",
                List.of(
                        "-nv",
                        "-O-",
                        "--no-proxy",
                        "--tries=1",
                        "--timeout=120",
                        "--user=admin",
                        "--password=" + ConsoleWorkload.PASSWORD),
                path,
                options);
    }

    @Test
    void wgetLogsInAfterTheChallenge() throws Exception {
        assertThat(wget("/topics")).contains("\"name\":\"large\"");
    }

    @Test
    void wgetRepeatsALargeUploadAfterTheChallenge() throws Exception {
        assertThat(wget("/topics/large/records", "--post-file=record.json")).contains("\"offset\"");
    }

    @Test
    void curlProduces900KilobytesAt100PerSecond() throws Exception {
        assertThat(
                        curl(
                                "/topics/large/records",
                                "--limit-rate",
                                "100k",
                                "--data-binary",
                                "@record.json"))
                .contains("\"offset\"");
    }

    @Test
    void curlChoosesTheSchemeAndSendsChunksAfter100Continue() throws Exception {
        assertThat(
                        curl(
                                "/topics/large/records",
                                "--anyauth",
                                "-HExpect: 100-continue",
                                "-HTransfer-Encoding: chunked",
                                "--data-binary",
                                "@record.json"))
                .contains("\"offset\"");
    }

    @Test
    void theConsoleWorksBehindTheDocumentedProxy() throws Exception {
        var script = BrowserScript.named("behind-proxy.js");

        script.run(proxyUrl(), _ -> {});

        assertThat(curl("/topics")).contains("proxied");
    }

    @Test
    void anExportOfAThousandPartitionsPassesTheDocumentedProxy() throws Exception {
        var clients = adminClients();
        clients.createTopic("wide", 1_000);
        try (var producer = clients.producer()) {
            for (int i = 0; i < 64_000; i++) {
                var _ = producer.send(new ProducerRecord<>("wide", i / 64, null, "v"));
            }
        }

        var first = throughProxy("/api/v1/topics/wide/export?from=oldest&limit=10");
        // Percent-encoding makes the target as long as it is with offsets in the millions.
        var cursor = header(first, "X-Moldau-Cursor").getBytes(UTF_8);
        var second =
                throughProxy(
                        "/api/v1/topics/wide/export?limit=10&cursor=%s&until=%s"
                                .formatted(
                                        HexFormat.of().withPrefix("%").formatHex(cursor),
                                        header(first, "X-Moldau-Until")));

        assertThat(List.of(first, second)).allMatch(each -> each.startsWith("HTTP/1.1 200"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"app[1]", "team/app", "100% a?b#c", "a//b"})
    void theNameOfAGroupPassesTheDocumentedProxy(String group) throws Exception {
        adminClients().commit(group, "large", 0);

        assertThat(
                        throughProxy(
                                "/api/v1/groups/"
                                        + URLEncoder.encode(group, UTF_8).replace("+", "%20")))
                .startsWith("HTTP/1.1 200")
                .contains('"' + group + '"');
    }

    @ParameterizedTest
    @ValueSource(strings = {"/metrics", "/api/../metrics", "/api/%2e%2e/metrics", "//api/metrics"})
    void theDocumentedProxyForwardsNoOtherRoute(String path) throws Exception {
        assertThat(throughProxy(path)).startsWith("HTTP/1.1 404");
    }

    private static TestClients adminClients() {
        return TestClients.of(broker.bootstrap())
                .with("security.protocol", "SASL_PLAINTEXT")
                .with("sasl.mechanism", "PLAIN")
                .with(
                        "sasl.jaas.config",
                        "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"admin\" password=\"%s\";"
                                .formatted(ConsoleWorkload.PASSWORD));
    }

    private static String header(String response, String name) {
        var value = Pattern.compile("(?im)^" + name + ": (\\S+)").matcher(response);
        assertThat(value.find()).as("%s", response).isTrue();
        return value.group(1);
    }

    /// Returns the response with its headers.
    private static String throughProxy(String path) throws Exception {
        var login = "{\"user\":\"admin\",\"password\":\"%s\"}".formatted(ConsoleWorkload.PASSWORD);
        var session =
                curlThroughProxy("-H X-Requested-With:curl --json " + login, "/api/v1/session");
        // curl's own handling of cookies omits them from a long request.
        var cookie = header(session, "Set-Cookie").replace(";", "");
        return curlThroughProxy("--path-as-is -H Cookie:" + cookie, path);
    }

    private static String curlThroughProxy(String options, String path) throws IOException {
        var line =
                "-sSi --noproxy * -u admin:proxy-password %s %s%s"
                        .formatted(options, proxyUrl(), path);
        var process = command("curl", List.of(line.split(" "))).start();
        return new String(process.getInputStream().readAllBytes(), UTF_8);
    }

    /// Starts nginx at the first call.
    private static String proxyUrl() throws IOException {
        if (nginx == null) {
            proxyPort = AcceptanceSupport.freePort();
            nginx = startNginx(proxyPort);
            await().atMost(Duration.ofMinutes(1))
                    .ignoreExceptions()
                    .untilAsserted(() ->
                            new Socket(InetAddress.ofLiteral("127.0.0.1"), proxyPort).close());
        }
        return "http://127.0.0.1:%s/moldau".formatted(proxyPort);
    }

    private static Process startNginx(int port) throws IOException {
        var page =
                Files.readString(AcceptanceSupport.checkout().resolve("docs/operate/console.md"));
        var location = page.split("```nginx", 2)[1].split("```", 2)[0];
        Files.writeString(
                directory.resolve("location.conf"), location.replace("127.0.0.1:9644", address));
        Files.writeString(
                directory.resolve("nginx.conf"),
                NGINX_CONF.replace("PORT", Integer.toString(port)));
        Files.writeString(directory.resolve("htpasswd"), "admin:{PLAIN}proxy-password\n");
        return command(
                        "nginx",
                        List.of("-p", directory.toString(), "-c", "nginx.conf", "-e", "stderr"))
                .redirectOutput(AcceptanceSupport.workDirectory().resolve("nginx.log").toFile())
                .start();
    }
}
