/// TCP proxies between the nodes of a cluster, for injecting network faults.
///
/// There is one proxy for each ordered pair of nodes. The proxies forward bytes and do not parse
/// any protocol.
@NullMarked
package io.moldau.chaos.proxy;

import org.jspecify.annotations.NullMarked;
