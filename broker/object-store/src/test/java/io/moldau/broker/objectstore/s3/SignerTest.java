package io.moldau.broker.objectstore.s3;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// The examples of Amazon's S3 API reference for signatures in the `Authorization` header.
class SignerTest {
    private static final Credentials EXAMPLE_KEY =
            new Credentials(
                    "AKIAIOSFODNN7EXAMPLE",
                    "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY",
                    "",
                    Credentials.NEVER);

    @Test
    void signsAGetWithARange() {
        assertThat(
                        authorization(
                                "GET",
                                "/test.txt",
                                Map.of("range", "bytes=0-9"),
                                Signer.EMPTY_SHA256))
                .isEqualTo(
                        "AWS4-HMAC-SHA256 Credential=AKIAIOSFODNN7EXAMPLE/20130524/us-east-1/s3/aws4_request, "
                                + "SignedHeaders=host;range;x-amz-content-sha256;x-amz-date, "
                                + "Signature=f0e8bdb87c964420e857bd35b5d6ed310bd44f0170aba48dd91039c6036bdb41");
    }

    @Test
    void signsAPutWithAnEscapedKey() {
        var headers =
                Map.of(
                        "date",
                        "Fri, 24 May 2013 00:00:00 GMT",
                        "x-amz-storage-class",
                        "REDUCED_REDUNDANCY");
        var hash = "44ce7dd67c959e0d3524ffac1771dfbba87d2b6b4b4e99e42034a8b803f8b072";

        assertThat(authorization("PUT", Signer.encodePath("/test$file.text"), headers, hash))
                .endsWith("=98ad721746da40c64f1a55b78f14c238d841ea1380cd77a1b5971af0ece108bd");
    }

    @Test
    void signsAListing() {
        assertThat(
                        authorization(
                                "GET",
                                "/?" + Signer.query(Map.of("prefix", "J", "max-keys", "2")),
                                Map.of(),
                                Signer.EMPTY_SHA256))
                .endsWith("=34b48302e7b5fa45bde8084f4b7868a86f0a534bc59db6670ed5711ef69dc6f7");
    }

    @Test
    void signsAParameterWithoutAValue() {
        assertThat(
                        authorization(
                                "GET",
                                "/?" + Signer.query(Map.of("lifecycle", "")),
                                Map.of(),
                                Signer.EMPTY_SHA256))
                .endsWith("=fea454ca298b7da1c68078a5d1bdbfbbe0d65c699e0f91ac7a200a0136783543");
    }

    private static String authorization(
            String method, String target, Map<String, String> headers, String payloadHash) {
        var url = URI.create("https://examplebucket.s3.amazonaws.com" + target);
        return Signer.sign(
                        method,
                        url,
                        headers,
                        payloadHash,
                        EXAMPLE_KEY,
                        "us-east-1",
                        Instant.parse("2013-05-24T00:00:00Z"))
                .get("authorization");
    }
}
