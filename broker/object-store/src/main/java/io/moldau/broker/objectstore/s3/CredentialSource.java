package io.moldau.broker.objectstore.s3;

import io.moldau.env.FailureCauses;
import io.moldau.env.TextFile;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;

/// Where an access key comes from. Creating a source makes no request.
interface CredentialSource {
    /// Obtains the current key.
    AwsCredentials fetch(KeyIssuers issuers) throws CredentialsException;

    /// Completes "the access key from …" in a message.
    String origin();

    /// A key that never changes.
    record Fixed(AwsCredentials key, String origin) implements CredentialSource {
        /// @throws IllegalArgumentException if the key does not fit in a header
        static Fixed of(String keyId, String secret, @Nullable String token, String origin) {
            var key =
                    token == null
                            ? AwsBasicCredentials.create(keyId, secret)
                            : AwsSessionCredentials.create(keyId, secret, token);
            if (!AccessKeys.isWellFormed(key)) {
                throw new IllegalArgumentException(
                        origin
                                + " and its session token must consist of ASCII characters without spaces");
            }
            return new Fixed(key, origin);
        }

        @Override
        public AwsCredentials fetch(KeyIssuers issuers) {
            return key;
        }
    }

    /// An OpenID Connect token. The file is read each time, because Kubernetes replaces the token.
    ///
    /// @param fileName the setting, variable or property that names the file
    record WebIdentity(Role role, Path tokenFile, String fileName) implements CredentialSource {
        @Override
        public AwsCredentials fetch(KeyIssuers issuers) throws CredentialsException {
            String token;
            try {
                token = TextFile.text(tokenFile).strip();
            } catch (IOException e) {
                throw new CredentialsException(
                        "Reading %s failed: %s. Check %s"
                                .formatted(tokenFile, FailureCauses.describe(e), fileName),
                        false);
            }
            return issuers.exchangeToken(role, token, tokenFile);
        }

        @Override
        public String origin() {
            return role.toString();
        }
    }

    record AssumedRole(Role role, CredentialSource caller) implements CredentialSource {
        @Override
        public AwsCredentials fetch(KeyIssuers issuers) throws CredentialsException {
            return issuers.assume(role, caller.fetch(issuers), caller.origin());
        }

        @Override
        public String origin() {
            return role.toString();
        }
    }

    /// A profile's `credential_process`.
    record Program(String command, String origin) implements CredentialSource {
        @Override
        public AwsCredentials fetch(KeyIssuers issuers) throws CredentialsException {
            return issuers.run(command, origin);
        }
    }

    /// The endpoint of ECS or EKS Pod Identity, which the SDK finds in the process's variables.
    record Container() implements CredentialSource {
        @Override
        public AwsCredentials fetch(KeyIssuers issuers) throws CredentialsException {
            return issuers.askContainer(origin());
        }

        @Override
        public String origin() {
            return "the container's credentials endpoint";
        }
    }

    record Instance(URI endpoint) implements CredentialSource {
        @Override
        public AwsCredentials fetch(KeyIssuers issuers) throws CredentialsException {
            return issuers.askInstance(endpoint, origin());
        }

        @Override
        public String origin() {
            return "the instance metadata service at " + endpoint;
        }
    }
}
