/// Request authorization: the permissions that each API requires, and the handling of the parts of
/// a request that are denied.
///
/// [RequiredPermissions] defines the permissions, and the other classes enforce them between the
/// request decoder and the handlers. They use requests, responses, the authorizer and the names in
/// the metadata image. `broker.app` wraps the handlers with a [RequestAuthorizer] if an authorizer
/// is configured; otherwise none of this code runs.
///
/// Source: "Operations and Resources on Protocols" in Kafka's documentation, and the responses of
/// Apache Kafka 4.3.1.
@NullMarked
package io.moldau.broker.api.authz;

import org.jspecify.annotations.NullMarked;
