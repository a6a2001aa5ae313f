/// Authorization decisions: the built-in [Authorizer], the syntax of ACLs, calls of authorizer and
/// policy plug-ins, and the list of recent denials.
///
/// Nothing here blocks a request's thread; plug-ins run on a [PluginExecutor]. The callers are the
/// guard in front of the handlers, the ACL handlers, and the command line, which explains a
/// decision with the code that made it.
@NullMarked
package io.moldau.broker.access;

import org.jspecify.annotations.NullMarked;
