package io.moldau.env;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HttpUrlTest {
    @ParameterizedTest
    @CsvSource({
        "http://schema_registry:8081, schema_registry, 8081, http://schema_registry:8081",
        "' HTTPS://a.test/x?y=1 ', a.test, 443, https://a.test/x?y=1",
        "http://me:p@ss@a.test:/, a.test, 80, http://a.test/",
        "http://[::1]:9, [::1], 9, http://[::1]:9"
    })
    void findsTheServerAndOmitsTheLogin(String text, String host, int port, String shown) {
        var url = HttpUrl.of(text);

        assertThat(url.host()).isEqualTo(host);
        assertThat(url.port()).isEqualTo(port);
        assertThat(url).hasToString(shown);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a.test:80",
                "ftp://a",
                "http://",
                "http://a:65536",
                "http://a:b",
                "http://a..b",
                "http://a/b c",
                "http://[x]"
            })
    void rejectsOtherText(String text) {
        assertThat(HttpUrl.parse(text)).isEmpty();
    }
}
