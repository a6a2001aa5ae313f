package io.moldau.broker.api.security;

import static io.moldau.broker.api.HandlerFixture.call;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.HandlerFixture;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialDeletion;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData.UserName;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class UserHandlersTest {
    private static final byte SHA_256 = ScramMechanism.SCRAM_SHA_256.type();
    private static final byte SHA_512 = ScramMechanism.SCRAM_SHA_512.type();

    private final HandlerFixture fixture = new HandlerFixture();
    private final AlterUserScramCredentialsHandler alter =
            new AlterUserScramCredentialsHandler(
                    (_, change) -> fixture.metadata.submitAndPropagate(change));
    private final DescribeUserScramCredentialsHandler describe =
            new DescribeUserScramCredentialsHandler(fixture.metadata);

    @BeforeEach
    void enableSecurityFeatureLevel() {
        var cluster = fixture.image().clusterId();
        fixture.metadata
                .submit(new RaiseFeatureLevel(cluster, FeatureLevel.SECURITY.number()))
                .join();
    }

    private static ScramCredentialUpsertion upsertion(String name, int mechanism, int iterations) {
        return new ScramCredentialUpsertion()
                .setName(name)
                .setMechanism((byte) mechanism)
                .setIterations(iterations)
                .setSalt("salt".getBytes(StandardCharsets.UTF_8))
                .setSaltedPassword("salted".getBytes(StandardCharsets.UTF_8));
    }

    private static ScramCredentialDeletion deletion(String name, int mechanism) {
        return new ScramCredentialDeletion().setName(name).setMechanism((byte) mechanism);
    }

    private Map<String, Errors> alterUsers(
            List<ScramCredentialDeletion> deletions, List<ScramCredentialUpsertion> upsertions) {
        var request =
                new AlterUserScramCredentialsRequestData()
                        .setDeletions(deletions)
                        .setUpsertions(upsertions);
        return call(alter, 0, request).results().stream()
                .collect(
                        Collectors.toMap(
                                result -> result.user(),
                                result -> Errors.forCode(result.errorCode())));
    }

    private Map<String, Errors> describeUsers(String... names) {
        var users = List.of(names).stream().map(name -> new UserName().setName(name)).toList();
        var request = new DescribeUserScramCredentialsRequestData().setUsers(users);
        return call(describe, 0, request).results().stream()
                .collect(
                        Collectors.toMap(
                                result -> result.user(),
                                result -> Errors.forCode(result.errorCode())));
    }

    @Test
    void bothMechanismsOfAUserAreStoredAndDescribed() {
        alterUsers(
                List.of(),
                List.of(upsertion("edu", SHA_256, 4096), upsertion("edu", SHA_512, 8192)));

        var all = call(describe, 0, new DescribeUserScramCredentialsRequestData().setUsers(null));

        var infos = all.results().getFirst().credentialInfos();
        assertThat(infos.get(0).mechanism()).isEqualTo(SHA_256);
        assertThat(infos.get(0).iterations()).isEqualTo(4096);
        assertThat(infos.get(1).mechanism()).isEqualTo(SHA_512);
        assertThat(infos.get(1).iterations()).isEqualTo(8192);
    }

    @Test
    void eachUserGetsItsOwnResult() {
        var errors =
                alterUsers(
                        List.of(deletion("nobody", SHA_256), deletion("odd", 7)),
                        List.of(
                                upsertion("edu", SHA_256, 4096),
                                upsertion("hasty", SHA_256, 4095),
                                upsertion("twice", SHA_256, 4096),
                                upsertion("twice", SHA_256, 4096),
                                upsertion("", SHA_256, 4096)));

        assertThat(errors)
                .isEqualTo(
                        Map.of(
                                "nobody", Errors.RESOURCE_NOT_FOUND,
                                "odd", Errors.UNSUPPORTED_SASL_MECHANISM,
                                "edu", Errors.NONE,
                                "hasty", Errors.UNACCEPTABLE_CREDENTIAL,
                                "twice", Errors.DUPLICATE_RESOURCE,
                                "", Errors.UNACCEPTABLE_CREDENTIAL));
        assertThat(fixture.image().users()).containsOnlyKeys("edu");
    }

    @Test
    void describeRejectsDuplicateAndUnknownUsers() {
        alterUsers(List.of(), List.of(upsertion("edu", SHA_256, 4096)));

        assertThat(describeUsers("edu", "twice", "twice", "nobody"))
                .isEqualTo(
                        Map.of(
                                "edu", Errors.NONE,
                                "twice", Errors.DUPLICATE_RESOURCE,
                                "nobody", Errors.RESOURCE_NOT_FOUND));
    }

    @Test
    void theStoredCredentialMatchesPbkdf2AndHasARandomSalt() {
        var stored =
                SaltedPasswords.credential(ScramMechanism.SCRAM_SHA_512, 4096, bytes("secret"));
        var same =
                SaltedPasswords.credential(
                        ScramMechanism.SCRAM_SHA_512,
                        4096,
                        stored.salt().toByteArray(),
                        salted("secret", stored.salt().toByteArray()));

        assertThat(same).isEqualTo(stored);
        assertThat(SaltedPasswords.credential(ScramMechanism.SCRAM_SHA_512, 4096, bytes("secret")))
                .isNotEqualTo(stored);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /// Derives the salted password independently, with the JDK's PBKDF2.
    private static byte[] salted(String password, byte[] salt) {
        try {
            var spec = new javax.crypto.spec.PBEKeySpec(password.toCharArray(), salt, 4096, 512);
            return javax.crypto.SecretKeyFactory.getInstance("PBKDF2WithHmacSHA512")
                    .generateSecret(spec)
                    .getEncoded();
        } catch (java.security.GeneralSecurityException impossible) {
            throw new AssertionError(impossible);
        }
    }

    @Test
    void aDeniedDescriptionHasAnErrorForEachUser() {
        var request =
                new DescribeUserScramCredentialsRequestData()
                        .setUsers(List.of(new UserName().setName("edu")));

        var response = describe.errorResponse(request, Errors.CLUSTER_AUTHORIZATION_FAILED, "");

        assertThat(response.results())
                .extracting(result -> result.errorCode())
                .containsExactly(response.errorCode());
    }
}
