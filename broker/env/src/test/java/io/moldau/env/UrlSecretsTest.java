package io.moldau.env;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class UrlSecretsTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    see http://a:b@h:1/p and a@b       | see http://[hidden]@h:1/p and a@b
                    https://token@h                    | https://[hidden]@h
                    http://a:b/c@d@h                   | http://[hidden]@h
                    http://a:b@h,https://c:d,e@i       | http://[hidden]@h,https://[hidden]@i
                    http://h/p?to=http://i&key=a@b now | http://h/p?[hidden] now
                    http://a:b?c@h                     | http://[hidden]
                    {"u":"http://h?k=v","n":"a@b"}     | {"u":"http://h?[hidden]","n":"a@b"}
                    """)
    void hidesLoginsAndQueries(String text, String shown) {
        assertThat(UrlSecrets.hide(text)).isEqualTo(shown);
        assertThat(UrlSecrets.hide(shown)).isEqualTo(shown);
        assertThat(UrlSecrets.isMasked(shown)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "PLAINTEXT://:9092,SSL://[::1]:9093",
                "1@host:9093,2@other:9093",
                "file:///mnt/a@b",
                "User:spiffe://domain/app;User:bob@EXAMPLE.COM",
                "RULE:^spiffe://.*?/(.*)$/$1/",
                "http://[::1]:9644/users/a@b"
            })
    void keepsOtherValues(String value) {
        assertThat(UrlSecrets.hideInSetting("name", value)).isEqualTo(value);
        assertThat(UrlSecrets.isMasked(value)).isFalse();
    }
}
