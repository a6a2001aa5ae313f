package io.moldau.broker.registry.api;

import io.moldau.broker.registry.format.ClientLibrary;
import org.jspecify.annotations.NullMarked;

/// What the headers of a request say about its client.
///
/// @param acceptsNewFields whether the response may have fields that old clients reject
@NullMarked
record ClientTraits(ClientLibrary library, boolean acceptsNewFields) {
    /// A command or the console.
    static final ClientTraits LOCAL = new ClientTraits(ClientLibrary.OTHER, true);
}
