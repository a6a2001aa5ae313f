package io.moldau.chaos.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.NetworkNamespace;
import io.moldau.env.TestCertificateAuthority;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Runs `moldau check` with AWS's variables and profiles, in a network namespace that has only
/// [AwsMocks]. Every run offers an instance metadata service.
@Tag(Tier.FULL)
class AwsConventionsIT {
    private static final String MOCKS = "http://127.0.0.1:8001";
    private static final String KEY = "AWS_ACCESS_KEY_ID=variable AWS_SECRET_ACCESS_KEY=hunter2 ";

    @TempDir static Path home;
    private static NetworkNamespace network;
    private static Path requests;

    private record Run(String output, String requests) {}

    @BeforeAll
    static void startMocks() throws Exception {
        var authority = new TestCertificateAuthority(Files.createDirectory(home.resolve("ca")));
        Files.copy(authority.trusted(), home.resolve("ca.pem"));
        writeProfiles();
        requests = home.resolve("requests.log");
        network = NetworkNamespace.create(home);
        var command = new ArrayList<>(AcceptanceSupport.java("64m"));
        command.addAll(
                List.of(
                        "-cp",
                        AcceptanceSupport.classPath(AwsMocks.class, home),
                        AwsMocks.class.getName(),
                        authority.pkcs12("server").toString(),
                        TestCertificateAuthority.PASSWORD));
        network.start(Map.of(), command, requests);
        await().atMost(Duration.ofMinutes(1))
                .until(() -> Files.readString(requests).contains("ready"));
    }

    private static void writeProfiles() throws IOException {
        Files.writeString(home.resolve("token"), "token");
        Files.writeString(
                home.resolve("key.json"),
                "{\"Version\": 1, \"AccessKeyId\": \"program\", \"SecretAccessKey\": \"hunter2\"}");
        Files.writeString(
                Files.createDirectory(home.resolve(".aws")).resolve("config"),
                """
                [profile base]
                aws_access_key_id = base
                aws_secret_access_key = hunter2
                [profile role]
                role_arn = arn:role/a
                source_profile = base
                [profile chain]
                role_arn = arn:role/b
                source_profile = role
                [profile loop]
                role_arn = arn:role/b
                source_profile = pool
                [profile pool]
                role_arn = arn:role/b
                source_profile = loop
                [profile program]
                credential_process = cat %s/key.json
                [profile hung]
                credential_process = exec sleep 600
                [profile instance]
                role_arn = arn:role/c
                credential_source = Ec2InstanceMetadata
                """
                        .formatted(home));
    }

    @AfterAll
    static void stopMocks() {
        if (network != null) {
            network.close();
        }
    }

    @ParameterizedTest
    @CsvSource({
        KEY + ", signed by variable for 127.0.0.1:8001",
        "AWS_PROFILE=chain, signed by role-of-role-of-base",
        "AWS_PROFILE=loop, leads back to it",
        "AWS_PROFILE=program, signed by program",
        "AWS_PROFILE=hung request.timeout.ms=500, no progress for 500 ms",
        "AWS_WEB_IDENTITY_TOKEN_FILE=~/token AWS_ROLE_ARN=arn:role/w, signed by role-of-nobody",
        "AWS_CONTAINER_CREDENTIALS_FULL_URI="
                + MOCKS
                + "/container AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE=~/token, signed by container-of-token",
        KEY
                + "AWS_ENDPOINT_URL_S3=https://127.0.0.1:8443 AWS_CA_BUNDLE=~/ca.pem, signed by variable for 127.0.0.1:8443",
        KEY
                + "AWS_ENDPOINT_URL_S3=http://store.test HTTP_PROXY="
                + MOCKS
                + ", signed by variable for store.test",
        "'', needs credentials",
        "AWS_PROFILE=instance, needs remote.storage.s3.instance.metadata.enable=true"
    })
    void environmentSelectsTheServerAndTheKeyButNeverTheInstance(String options, String expected)
            throws Exception {
        var run = check(options);

        assertThat(run.output()).contains(expected).doesNotContain("hunter2");
        assertThat(run.requests()).doesNotContain("/latest/");
    }

    @ParameterizedTest
    @CsvSource({
        "AWS_EC2_METADATA_DISABLED=true, signed by instance",
        "credentials.profile=instance, signed by role-of-instance"
    })
    void settingEnablesTheInstance(String options, String expected) throws Exception {
        assertThat(check("instance.metadata.enable=true " + options).output()).contains(expected);
    }

    @Test
    void tunnelIsRequestedWithTheLoginOfTheProxy() throws Exception {
        var run =
                check(
                        KEY
                                + "AWS_ENDPOINT_URL=https://store.test HTTPS_PROXY=http://me:hunter2@127.0.0.1:8002");

        assertThat(run.requests()).contains("CONNECT store.test:443", "Basic bWU6aHVudGVyMg==");
        assertThat(run.output()).doesNotContain("hunter2");
    }

    /// @param options variables, and settings without `remote.storage.s3.`, separated by spaces
    private static Run check(String options) throws Exception {
        var command =
                new ArrayList<>(
                        List.of(
                                "env",
                                "-i",
                                "PATH=" + System.getenv("PATH"),
                                "JAVA_HOME=" + System.getProperty("java.home"),
                                "HOME=" + home,
                                "MOLDAU_AOT=off",
                                "MOLDAU_JVM_OPTS=-XX:TieredStopAtLevel=1",
                                "AWS_ENDPOINT_URL=" + MOCKS,
                                "AWS_EC2_METADATA_SERVICE_ENDPOINT=" + MOCKS,
                                "AWS_DEFAULTS_MODE=auto"));
        var arguments =
                new ArrayList<>(
                        List.of(
                                AcceptanceSupport.executable().toString(),
                                "check",
                                "--data=" + home.resolve("data"),
                                "--override=remote.storage.url=s3://logs",
                                "--override=remote.storage.s3.retries=0"));
        for (var option : options.replace("~", home.toString()).split(" ", -1)) {
            if (option.matches("[A-Z].*")) {
                command.add(option);
            } else if (!option.isEmpty()) {
                arguments.add("--override=remote.storage.s3." + option);
            }
        }
        command.addAll(arguments);
        int earlier = Files.readString(requests).length();
        var output = network.run(Map.of(), command).output();
        return new Run(output, Files.readString(requests).substring(earlier));
    }
}
