/// Assembles one node: creates its components, and starts and stops them in dependency order.
///
/// [BrokerNode] is the entry point. The package also validates the identity of the data
/// directories. It may use every other package of the broker, and is called by the command line and
/// by tests that need a complete node.
@NullMarked
package io.moldau.broker.app;

import org.jspecify.annotations.NullMarked;
