/// Reads this node's state for the queries of `broker.admin.cluster`.
///
/// Nothing is sampled in the background, so an unused admin API has no cost. The readers block and
/// are thread-safe.
@NullMarked
package io.moldau.broker.admin.report;

import org.jspecify.annotations.NullMarked;
