package io.moldau.broker.objectstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Only parses settings; no store is opened.
class StoreConfigTest {
    private static final Map<String, String> KEY_VARIABLES =
            Map.of("AWS_ACCESS_KEY_ID", "id", "AWS_SECRET_ACCESS_KEY", "hunter2");

    @ParameterizedTest
    @CsvSource({
        "s3://bucket, s3://bucket/",
        "s3://bucket/a/b, s3://bucket/a/b/",
        "s3://bucket/a/, s3://bucket/a/",
        "file:///mnt/a%20b/, file:///mnt/a b"
    })
    void urlIsNormalized(String url, String expected) {
        assertThat(config(url, "", KEY_VARIABLES)).hasToString(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "bucket, must be s3://BUCKET/PREFIX",
        "https://host/bucket, belongs in remote.storage.s3.endpoint",
        "s3://host:9000/bucket, belongs in remote.storage.s3.endpoint",
        "s3://id:hunter2@bucket, must not contain @",
        "s3://bucket?secret=hunter2, must not contain ?",
        "s3://Bucket, lower-case",
        "s3:///prefix, must name a bucket",
        "s3://bucket/a//b, no part is empty",
        "s3://bucket/../b, starts with a dot",
        "file://relative/path, absolute path",
        "file:relative, absolute path"
    })
    void invalidUrlIsRejectedWithTheCause(String url, String cause) {
        assertThatThrownBy(() -> config(url, "", KEY_VARIABLES))
                .hasMessageContaining(cause)
                .hasMessageNotContaining("hunter2");
    }

    @ParameterizedTest
    @CsvSource({
        "logs, '', https://logs.s3.us-east-1.amazonaws.com",
        "logs, region=cn-north-1, https://logs.s3.cn-north-1.amazonaws.com.cn",
        "my.logs, region=eu-west-1, https://s3.eu-west-1.amazonaws.com/my.logs",
        "logs, endpoint=HTTPS://Store.example:443/, https://store.example/logs",
        "logs, endpoint=http://[::1]:9000, http://[::1]:9000/logs",
        "logs, endpoint=http://store.example:9000 path.style.access=false, http://logs.store.example:9000"
    })
    void bucketIsAddressedByHostOrPath(String bucket, String settings, String expected) {
        assertThat(config("s3://" + bucket, settings, KEY_VARIABLES).s3().bucketUrl())
                .hasToString(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "endpoint=store.example:9000, endpoint must be an HTTP or HTTPS URL",
        "endpoint=https://id:hunter2@store.example, without a login",
        "endpoint=https://store.example/logs, or a path",
        "endpoint=http://127.0.0.1:9000 path.style.access=false, is not a host name",
        "region=eu/west, region must be a name",
        "access.key.id=id, secret.access.key must be set",
        "secret.access.key=hunter2, access.key.id must be set",
        "web.identity.token.file=token, role.arn must be set",
        "credentials.file=keys instance.metadata.enable=true, only one source",
        "sse.type=aes, must be AES256",
        "sse.kms.key.id=key, must be aws:kms",
        "ssl.ca.location=missing.pem, must be a PEM file"
    })
    void invalidSettingIsRejectedWithTheCause(String settings, String cause) {
        assertThatThrownBy(() -> config("s3://logs", settings, KEY_VARIABLES))
                .hasMessageContaining(cause)
                .hasMessageNotContaining("hunter2");
    }

    @Test
    void instanceMetadataIsNoFallback() {
        assertThatThrownBy(() -> config("s3://logs", "", Map.of()))
                .hasMessageContaining("needs credentials");
    }

    @Test
    void settingsTakePrecedenceOverVariables() {
        assertThat(
                        config("s3://logs", "credentials.file=keys", KEY_VARIABLES)
                                .s3()
                                .credentialsOrigin())
                .isEqualTo("[default] in keys");
    }

    @Test
    void variablesOfKubernetesSelectARoleAndARegion() {
        var s3 =
                config(
                                "s3://logs",
                                "",
                                Map.of(
                                        "AWS_WEB_IDENTITY_TOKEN_FILE",
                                        "token",
                                        "AWS_ROLE_ARN",
                                        "arn:r",
                                        "AWS_REGION",
                                        "eu-west-1"))
                        .s3();

        assertThat(s3.credentialsOrigin()).isEqualTo("the role arn:r");
        assertThat(s3.region()).isEqualTo("eu-west-1");
    }

    /// @param s3Settings `NAME=VALUE`, without the common prefix and separated by spaces
    static StoreConfig config(String url, String s3Settings, Map<String, String> environment) {
        var settings = new HashMap<>(Map.of(StoreConfig.URL, url));
        Pattern.compile("(\\S+?)=(\\S*)")
                .matcher(s3Settings)
                .results()
                .forEach(pair -> settings.put("remote.storage.s3." + pair.group(1), pair.group(2)));
        return StoreConfig.of(settings, environment);
    }
}
