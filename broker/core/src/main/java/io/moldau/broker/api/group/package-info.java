/// Handlers for classic groups, consumer groups (KIP-848), committed offsets and coordinator
/// lookup.
///
/// They convert between protocol messages and calls to the group coordinator in `broker.group`.
@NullMarked
package io.moldau.broker.api.group;

import org.jspecify.annotations.NullMarked;
