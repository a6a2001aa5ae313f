/// The lag of a group as a value, for the nodes and the commands. `broker.lag` measures it on a
/// node.
package io.moldau.broker.lag.value;
