package io.moldau.broker.objectstore.s3;

/// Obtains the current access key.
interface CredentialSource {
    Credentials fetch(HttpTransport http) throws CredentialsException;

    /// Completes "the access key from …" in a message.
    String origin();

    /// A key that never changes.
    record Fixed(Credentials credentials, String origin) implements CredentialSource {
        @Override
        public Credentials fetch(HttpTransport http) {
            return credentials;
        }
    }
}
