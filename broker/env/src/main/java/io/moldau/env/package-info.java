/// Interfaces for the clock and the file system with their real implementations, the handling of
/// invariant violations, and utilities that all modules share: atomic file replacement, the rate
/// limiter and the host-and-port type.
///
/// This package depends on no other Moldau package. Tests replace the real implementations with
/// seeded ones that inject faults.
@NullMarked
package io.moldau.env;

import org.jspecify.annotations.NullMarked;
