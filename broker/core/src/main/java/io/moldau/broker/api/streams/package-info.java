/// The handlers for streams groups (KIP-1071), and the conversions between their messages and the
/// coordinator's types.
@NullMarked
package io.moldau.broker.api.streams;

import org.jspecify.annotations.NullMarked;
