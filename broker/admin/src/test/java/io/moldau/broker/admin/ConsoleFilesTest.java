package io.moldau.broker.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.admin.route.NameFilter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConsoleFilesTest {
    private static final Path SOURCES =
            Path.of("src/main/resources/io/moldau/broker/admin/console");

    private static AdminResponse get(String rawPath) {
        var match = new RouteTable(ConsoleFiles.routes()).find(rawPath).orElseThrow();
        return match.route()
                .handle(
                        new AdminRequest(
                                match.parameters(), null, null, false, NameFilter.SHOW_ALL));
    }

    @Test
    void pageMayLoadNothingFromElsewhere() {
        var page = get("/");

        assertThat(new String(page.body(), UTF_8))
                .contains("<title>Moldau</title>")
                .doesNotContain("//");
        assertThat(page.headers().get("Content-Security-Policy"))
                .contains(
                        "default-src 'none'",
                        "frame-ancestors 'none'",
                        "script-src 'self' 'sha256-",
                        "trusted-types 'none'")
                .doesNotContain("unsafe", "*");
    }

    @Test
    void servesEveryFileUnchanged() throws IOException {
        try (var files = Files.walk(SOURCES)) {
            var served =
                    files.filter(file -> Files.isRegularFile(file) && !file.endsWith("index.html"))
                            .toList();

            assertThat(served)
                    .isNotEmpty()
                    .allSatisfy(file ->
                            assertThat(file)
                                    .hasBinaryContent(
                                            get("/console/" + SOURCES.relativize(file)).body()));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "../ConsoleFiles.class",
                "%2e%2e/ConsoleFiles.class",
                "lib/..%2Findex.html",
                "lib/missing.js",
                "lib/"
            })
    void servesNoOtherResource(String path) {
        assertThat(get("/console/" + path).status()).isEqualTo(404);
    }
}
