/// Detects members of the quorum whose metadata differs, and decides which of them must stop.
///
/// Nothing here writes to the log, so it works at every feature level. See decision 0038.
package io.moldau.quorum.divergence;
