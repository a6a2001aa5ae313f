/// The client listeners: reads request frames and writes responses in request order.
///
/// This package implements connection limits, framing, decoding and encoding with Kafka's message
/// classes, back pressure, and the memory limits of requests and responses. The handlers in
/// `broker.api` process the requests. The code runs on Netty event loops and must not block.
///
/// Each connection's state is confined to one event loop. Only [SharedResources] and the connection
/// counters are shared between event loops.
@NullMarked
package io.moldau.broker.net;

import org.jspecify.annotations.NullMarked;
