/// Runs S3 servers of other vendors as child processes, for tests of tiered storage. The servers
/// are not part of the executable.
@NullMarked
package io.moldau.chaos.store;

import org.jspecify.annotations.NullMarked;
