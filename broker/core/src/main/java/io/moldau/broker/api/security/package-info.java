/// Handlers for SASL authentication, ACLs, SCRAM credentials and delegation tokens.
///
/// The SASL mechanisms are in `broker.security`, and the authorization of requests is in
/// `broker.api.authz`.
@NullMarked
package io.moldau.broker.api.security;

import org.jspecify.annotations.NullMarked;
