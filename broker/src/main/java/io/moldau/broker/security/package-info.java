/// Who a client is, before it is asked what it wants.
///
/// What lives here: the certificates of listeners that speak TLS, the mechanisms of those that ask
/// for SASL, delegation tokens, and each client's way in, by the settings of the moment. How a
/// mechanism checks a client is Kafka's own code, as `kafka-clients` has it, and the JDK's for
/// Kerberos, or a plug-in, which runs on threads of its own (`PluginCalls`). What it may touch:
/// `broker.config` and the metadata image, which keeps users and tokens. Who calls it:
/// `broker.net`, and the requests about logins and tokens in `broker.api`.
@NullMarked
package io.moldau.broker.security;

import org.jspecify.annotations.NullMarked;
