package io.moldau.broker.objectstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.objectstore.location.StoreRole;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Which endpoint and identity the settings, variables and profiles select. No store is opened;
/// `AwsConventionsIT` makes the requests.
class AwsEnvironmentTest {
    private static final String KEY = "AWS_ACCESS_KEY_ID=id AWS_SECRET_ACCESS_KEY=hunter2 ";

    @TempDir Path home;

    @BeforeEach
    void writeProfiles() throws IOException {
        var directory = Files.createDirectory(home.resolve(".aws"));
        Files.writeString(
                directory.resolve("credentials"),
                "[base]\naws_access_key_id=id\naws_secret_access_key=hunter2\n");
        Files.writeString(
                directory.resolve("config"),
                """
                [profile base]
                region = eu-west-3
                endpoint_url = https://profile.test
                [profile role]
                role_arn = arn:r
                source_profile = base
                services = local
                [services local]
                s3 =
                  endpoint_url = https://s3.test
                sts =
                  endpoint_url = https://sts.test
                """);
    }

    @ParameterizedTest
    @CsvSource({
        "'', AWS_ENDPOINT_URL=https://a.test, https://a.test/logs in",
        "'', AWS_ENDPOINT_URL=https://a.test AWS_ENDPOINT_URL_S3=https://b.test, https://b.test/logs in",
        "endpoint=https://c.test, AWS_ENDPOINT_URL_S3=https://b.test, https://c.test/logs in",
        "'', AWS_ENDPOINT_URL=https://a.test AWS_IGNORE_CONFIGURED_ENDPOINT_URLS=true, https://logs.s3.us-east-1.amazonaws.com in",
        "'', AWS_USE_FIPS_ENDPOINT=true, https://logs.s3-fips.us-east-1.amazonaws.com in",
        "'', AWS_USE_DUALSTACK_ENDPOINT=true, https://logs.s3.dualstack.us-east-1.amazonaws.com in",
        "'', AWS_PROFILE=base, https://profile.test/logs in the region eu-west-3",
        "'', AWS_PROFILE=role AWS_ENDPOINT_URL=https://a.test, https://a.test/logs in",
        "endpoint=https://c.test, HTTPS_PROXY=http://me:hunter2@p.test:3128, https://c.test/logs through the proxy p.test in",
        "endpoint=http://c.test, http_proxy=p.test:3128, http://c.test/logs through the proxy p.test in",
        "endpoint=https://c.test, 'HTTPS_PROXY=p.test NO_PROXY=x,.test', https://c.test/logs in",
        "endpoint=https://c.test, HTTPS_PROXY=p.test no_proxy=c.test:443, https://c.test/logs in",
        "endpoint=https://c.test, HTTPS_PROXY=p.test no_proxy=c.test:80, https://c.test/logs through",
        "endpoint=https://c.test, HTTPS_PROXY=p.test NO_PROXY=C.Test., https://c.test/logs in",
        "endpoint=https://10.1.2.3, HTTPS_PROXY=p.test NO_PROXY=10.0.0.0/8, https://10.1.2.3/logs in",
        "endpoint=https://10.1.2.3, 'HTTPS_PROXY=p.test NO_PROXY=10.2.0.0/15,::/0,x/8', https://10.1.2.3/logs through",
        "endpoint=https://[fd00::1], HTTPS_PROXY=p.test NO_PROXY=fd00:0::1, https://[fd00::1]/logs in",
        "endpoint=https://c.test, https_proxy= HTTPS_PROXY=HTTP://my_proxy:3128/, https://c.test/logs through the proxy my_proxy in",
        "endpoint=http://my_store:9000, '', http://my_store:9000/logs in",
        "endpoint=https://127.0.0.1, HTTPS_PROXY=p.test, https://127.0.0.1/logs in"
    })
    void endpointIsSelected(String settings, String variables, String expected) {
        assertThat(own(settings, KEY + variables).access())
                .startsWith(expected)
                .doesNotContain("hunter2");
    }

    @ParameterizedTest
    @CsvSource({
        "'', AWS_PROFILE=base, from [base] in",
        "'', AWS_PROFILE=role, 'https://s3.test/logs in the region us-east-1, with the access key from the role arn:r at https://sts.test'",
        "'', " + KEY + "AWS_PROFILE=role, from AWS_ACCESS_KEY_ID",
        "credentials.profile=role, " + KEY + ", from the role arn:r",
        "'', AWS_CONTAINER_CREDENTIALS_FULL_URI=http://127.0.0.1:1, from the container's",
        "'', AWS_ROLE_ARN=arn:w AWS_WEB_IDENTITY_TOKEN_FILE=t AWS_ENDPOINT_URL_S3=https://a.test, the role arn:w at https://a.test"
    })
    void identityIsSelected(String settings, String variables, String expected) {
        assertThat(own(settings, variables).access()).contains(expected);
    }

    @ParameterizedTest
    @CsvSource({
        KEY + "AWS_ENDPOINT_URL=a.test, AWS_ENDPOINT_URL must be an HTTP or HTTPS URL",
        KEY + "AWS_ENDPOINT_URL=https://my_store, my_store has an underscore",
        KEY + "AWS_CA_BUNDLE=missing.pem, AWS_CA_BUNDLE must be a PEM file",
        KEY + "HTTPS_PROXY=socks5://me:hunter2@p.test, HTTPS_PROXY must be an HTTP URL",
        "AWS_EC2_METADATA_SERVICE_ENDPOINT=http://127.0.0.1:1 AWS_EC2_METADATA_DISABLED=false, needs credentials"
    })
    void unusableEnvironmentIsNamed(String variables, String expected) {
        assertThatThrownBy(() -> own("", variables))
                .hasMessageContaining(expected)
                .hasMessageNotContaining("hunter2");
    }

    @ParameterizedTest
    @CsvSource({"UTF-8", "UTF-16LE"})
    void theBundleOfCertificatesMayHaveAByteOrderMark(Charset charset) throws Exception {
        var cacerts = Path.of(System.getProperty("java.home"), "lib", "security", "cacerts");
        var store = KeyStore.getInstance(cacerts.toFile(), (char[]) null);
        byte[] der = store.getCertificate(store.aliases().nextElement()).getEncoded();
        var pem =
                "-----BEGIN CERTIFICATE-----\r\n%s\r\n-----END CERTIFICATE-----\r\n"
                        .formatted(Base64.getMimeEncoder().encodeToString(der));
        var bundle = Files.writeString(home.resolve("bundle.pem"), "\ufeff" + pem, charset);

        assertThat(own("", KEY + "AWS_CA_BUNDLE=" + bundle).access()).startsWith("https://");
    }

    @Test
    void attemptsOfTheEnvironmentApplyUnlessRetriesAreSet() {
        assertThat(own("", KEY + "AWS_MAX_ATTEMPTS=9").s3().retries()).isEqualTo(8);
        assertThat(own("retries=1", KEY + "AWS_MAX_ATTEMPTS=9").s3().retries()).isOne();
    }

    @ParameterizedTest
    @CsvSource({
        "remote.storage.s3.endpoint=https://own.test, '', https://own.test/old in, AWS_ACCESS_KEY_ID",
        "remote.storage.s3.region=eu-west-1 backup.source.s3.region=eu-west-2, '', https://old.s3.eu-west-2.amazonaws.com in, AWS_ACCESS_KEY_ID",
        "remote.storage.s3.endpoint=https://own.test backup.source.s3.credentials.profile=base, AWS_ENDPOINT_URL=https://own.test, https://profile.test/old in, [base]",
        "backup.source.s3.access.key.id=a backup.source.s3.secret.access.key=b, AWS_ENDPOINT_URL=https://own.test, https://old.s3.us-east-1.amazonaws.com in, backup.source.s3.access.key.id"
    })
    void otherStoreSharesAllSettingsOrNone(
            String settings, String variables, String endpoint, String origin) {
        assertThat(source(settings, KEY + variables).access())
                .startsWith(endpoint)
                .contains("from " + origin);
    }

    @ParameterizedTest
    @CsvSource({
        "remote.storage.s3.access.key.id=a remote.storage.s3.secret.access.key=b backup.source.s3.endpoint=https://other.test, ''",
        "backup.source.s3.endpoint=https://other.test, " + KEY,
        "remote.storage.s3.endpoint=https://own.test backup.source.s3.region=eu-west-1, " + KEY,
        "remote.storage.s3.credentials.file=keys backup.source.s3.region=eu-west-1, "
                + KEY
                + "AWS_ENDPOINT_URL=https://own.test"
    })
    void keyOfOneServerIsNotUsedForAnother(String settings, String variables) {
        assertThatThrownBy(() -> source(settings, variables))
                .hasMessageContaining("The bucket of --from needs credentials")
                .hasMessageContaining("Set backup.source.s3.access.key.id");
    }

    private StoreConfig own(String settings, String variables) {
        return StoreConfigTest.config("s3://logs", settings, pairs(variables + " HOME=" + home));
    }

    private StoreConfig source(String settings, String variables) {
        return StoreConfig.of(
                StoreRole.SOURCE,
                "s3://old",
                pairs(settings + " remote.storage.url=s3://logs"),
                pairs(variables + " HOME=" + home));
    }

    private static Map<String, String> pairs(String text) {
        var pairs = new HashMap<String, String>();
        Pattern.compile("(\\S+?)=(\\S*)")
                .matcher(text)
                .results()
                .forEach(pair -> pairs.put(pair.group(1), pair.group(2)));
        return pairs;
    }
}
