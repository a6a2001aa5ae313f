/// The path of a command to the leader's log: batches, their order and retries, forwarding, group
/// commit, and the detection of a batch that was already applied.
@NullMarked
package io.moldau.quorum.submit;

import org.jspecify.annotations.NullMarked;
