/// Application logging: one line per event on standard error, as text or JSON.
///
/// The package is an SLF4J provider that loads in a few milliseconds. It depends only on
/// `broker.text`. All code logs through SLF4J; `cli` and the admin handlers configure it through
/// [Logging].
///
/// Moldau has its own provider because the broker must start in well under a second and events
/// carry key-value pairs. The existing backends either load their configuration by reflection or
/// drop the pairs.
@NullMarked
package io.moldau.broker.logging;

import org.jspecify.annotations.NullMarked;
