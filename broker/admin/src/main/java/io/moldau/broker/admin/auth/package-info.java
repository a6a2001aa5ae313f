/// Authenticates the clients of the admin API.
///
/// The API has no users of its own. Credentials are verified by a SASL exchange with one of the
/// node's listeners, so its mechanisms, plug-ins and principal builder apply.
@NullMarked
package io.moldau.broker.admin.auth;

import org.jspecify.annotations.NullMarked;
