/// Blocks the shards and connections of a log directory that does not respond. `broker.disk`
/// measures the stall.
package io.moldau.broker.stall;
