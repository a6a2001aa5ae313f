/// Authorization decisions: the built-in [BuiltInAuthorizer], ACL validation, calls to authorizer
/// and policy plug-ins, and the list of recent denials.
///
/// Nothing here blocks a request's thread; plug-ins run on a [PluginExecutor]. The callers are the
/// authorization checks in `broker.api.authz`, the ACL handlers, and the CLI, which explains a
/// decision with the same code that made it.
@NullMarked
package io.moldau.broker.access;

import org.jspecify.annotations.NullMarked;
