/// Rack-aware replica placement and leader selection.
///
/// The classes are pure functions of their arguments. They must not depend on the `decision`
/// package, which calls them.
@NullMarked
package io.moldau.metadata.placement;

import org.jspecify.annotations.NullMarked;
