/// Handlers for producer ids and transactions (KIP-98, KIP-890).
///
/// They convert between protocol messages and calls to the transaction coordinator in `broker.txn`.
/// TxnOffsetCommit shares its offset validation with `broker.api.group`.
@NullMarked
package io.moldau.broker.api.txn;

import org.jspecify.annotations.NullMarked;
