/// Interfaces for the clock and the file system with their real implementations, and the handling
/// of invariant violations.
///
/// This package depends on no other Moldau package. Tests replace the real implementations with
/// seeded ones that inject faults.
@NullMarked
package io.moldau.env;

import org.jspecify.annotations.NullMarked;
