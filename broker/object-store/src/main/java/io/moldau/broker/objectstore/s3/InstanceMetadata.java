package io.moldau.broker.objectstore.s3;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonToken;
import io.moldau.env.FailureCauses;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.util.HashMap;
import java.util.Map;

/// Gets the key of an EC2 instance's role from version 2 of the instance metadata service.
record InstanceMetadata(URI endpoint) implements CredentialSource {
    static final URI EC2_ENDPOINT = URI.create("http://169.254.169.254");
    private static final String ROLES = "/latest/meta-data/iam/security-credentials/";

    @Override
    public Credentials fetch(HttpTransport http) throws CredentialsException {
        try (var direct = http.withoutProxy()) {
            var token =
                    call(
                            direct,
                            "PUT",
                            "/latest/api/token",
                            "x-aws-ec2-metadata-token-ttl-seconds",
                            "300");
            if (!token.matches("[!-~]+")) {
                throw new CredentialsException(
                        "The response of %s has no token. Check that address".formatted(origin()),
                        false);
            }
            var role =
                    call(direct, "GET", ROLES, "x-aws-ec2-metadata-token", token)
                            .lines()
                            .findFirst()
                            .orElse("");
            var fields =
                    fields(
                            call(
                                    direct,
                                    "GET",
                                    ROLES + Signer.encodePath(role),
                                    "x-aws-ec2-metadata-token",
                                    token));
            return Credentials.temporary(name -> fields.getOrDefault(name, ""), "Token", origin());
        }
    }

    @Override
    public String origin() {
        return "the instance metadata service at " + endpoint;
    }

    private String call(HttpTransport http, String method, String path, String header, String value)
            throws CredentialsException {
        Response response;
        try {
            response =
                    http.send(
                            HttpRequest.newBuilder(URI.create(endpoint + path))
                                    .header(header, value),
                            method,
                            Payload.EMPTY,
                            null);
        } catch (IOException e) {
            throw new CredentialsException(
                    "The request to %s failed: %s. In a container, the instance needs a hop limit of 2 for metadata responses"
                            .formatted(origin(), FailureCauses.describe(e)),
                    true);
        }
        if (!response.isSuccess()) {
            throw new CredentialsException(
                    "The request for %s to %s failed with status %s. Attach a role to the instance, and enable IMDSv2"
                            .formatted(path, origin(), response.status()),
                    S3Exception.of(response).isTemporary());
        }
        return response.text().strip();
    }

    private static Map<String, String> fields(String json) {
        var fields = new HashMap<String, String>();
        try (var parser = new JsonFactory().createParser(json)) {
            for (JsonToken token; (token = parser.nextToken()) != null; ) {
                if (token == JsonToken.VALUE_STRING) {
                    fields.put(parser.currentName(), parser.getText());
                }
            }
            return fields;
        } catch (IOException malformed) {
            // Its message may quote the secret.
            return Map.of();
        }
    }
}
