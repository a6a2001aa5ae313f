/// Client authentication and listener encryption.
///
/// The package contains the certificates of TLS listeners, the mechanisms of SASL listeners,
/// delegation tokens and the SASL state of each connection, and applies dynamic configuration
/// changes to them. Credentials are verified by code from `kafka-clients`, by the JDK for Kerberos,
/// or by a plug-in, which runs on its own threads ([AuthenticationPluginExecutor]).
///
/// It depends on `broker.config` and on the metadata image, which stores SCRAM users and tokens.
/// Its callers are `broker.net` and the SASL and delegation token handlers in
/// `broker.api.security`.
@NullMarked
package io.moldau.broker.security;

import org.jspecify.annotations.NullMarked;
