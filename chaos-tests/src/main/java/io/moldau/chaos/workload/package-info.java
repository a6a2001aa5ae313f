/// The workload of a run: producers, consumers and admin clients that use unmodified client
/// libraries and record their operations in the history.
///
/// Each client is seeded and rate-limited, and has its own process numbers. The package does not
/// use broker classes.
@NullMarked
package io.moldau.chaos.workload;

import org.jspecify.annotations.NullMarked;
