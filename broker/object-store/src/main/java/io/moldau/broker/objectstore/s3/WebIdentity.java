package io.moldau.broker.objectstore.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.env.FailureCauses;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;

/// Exchanges an OpenID Connect token for a temporary key, with STS's `AssumeRoleWithWebIdentity`.
/// The file is read each time, because Kubernetes replaces the token.
record WebIdentity(URI endpoint, String roleArn, Path tokenFile) implements CredentialSource {
    private static final Set<String> TEMPORARY_CODES =
            Set.of("IDPCommunicationError", "Throttling");

    @Override
    public Credentials fetch(HttpTransport http) throws CredentialsException {
        var token = readToken();
        var form =
                Signer.query(
                        Map.of(
                                "Action",
                                "AssumeRoleWithWebIdentity",
                                "Version",
                                "2011-06-15",
                                "RoleArn",
                                roleArn,
                                "RoleSessionName",
                                "moldau",
                                "WebIdentityToken",
                                token));
        var request =
                HttpRequest.newBuilder(endpoint.resolve("/"))
                        .header("content-type", "application/x-www-form-urlencoded");
        Response response;
        try {
            response = http.send(request, "POST", Payload.of(form.getBytes(UTF_8)), null);
        } catch (IOException e) {
            throw new CredentialsException(
                    "The request to STS at %s failed: %s. Check the network and remote.storage.s3.sts.endpoint"
                            .formatted(endpoint, FailureCauses.describe(e)),
                    true);
        }
        if (!response.isSuccess()) {
            var error = S3Exception.of(response);
            throw new CredentialsException(
                    "STS at %s issued no key for the token in %s (%s). Check that the role %s trusts the token's issuer, subject and audience"
                            .formatted(endpoint, tokenFile, error.getMessage(), roleArn),
                    error.isTemporary() || TEMPORARY_CODES.contains(error.code()));
        }
        var key =
                XmlElement.parse(response.text())
                        .child("AssumeRoleWithWebIdentityResult")
                        .child("Credentials");
        return Credentials.temporary(key::textOf, "SessionToken", "STS at " + endpoint);
    }

    @Override
    public String origin() {
        return "the role " + roleArn;
    }

    private String readToken() throws CredentialsException {
        try {
            return Files.readString(tokenFile).strip();
        } catch (IOException e) {
            throw new CredentialsException(
                    "Reading %s failed: %s. Check remote.storage.s3.web.identity.token.file"
                            .formatted(tokenFile, FailureCauses.describe(e)),
                    false);
        }
    }
}
