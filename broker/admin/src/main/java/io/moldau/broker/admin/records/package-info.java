/// Reads, searches, exports and produces records for the admin API.
///
/// Records are read with Fetch requests of the user, so reading is authorized and throttled like a
/// consumer's, but joins no group. Each read is bounded in bytes and time, and returns a cursor
/// from which the next one continues. The node keeps no state between reads.
@NullMarked
package io.moldau.broker.admin.records;

import org.jspecify.annotations.NullMarked;
