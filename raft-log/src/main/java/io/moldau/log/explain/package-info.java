/// Explains to operators when each segment of a log will be rolled, deleted or compacted, and why.
///
/// The explanations are pure functions that use the same rules as `log.clean`. The admin endpoint
/// serves them.
@NullMarked
package io.moldau.log.explain;

import org.jspecify.annotations.NullMarked;
