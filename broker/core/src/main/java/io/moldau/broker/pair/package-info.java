/// Whether a node of a standby pair accepts writes.
package io.moldau.broker.pair;
