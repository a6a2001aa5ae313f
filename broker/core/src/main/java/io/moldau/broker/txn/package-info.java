/// The broker's part of transactions.
///
/// The metadata quorum determines the outcome of a transaction when it applies the transaction's
/// commands; see `TransactionDecisions` in `metadata`, and docs/internals/decisions. This package
/// submits those commands and waits for them, aborts transactions that have timed out, and writes
/// the transaction markers to the partitions that this node leads.
@NullMarked
package io.moldau.broker.txn;

import org.jspecify.annotations.NullMarked;
