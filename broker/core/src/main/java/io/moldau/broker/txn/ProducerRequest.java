package io.moldau.broker.txn;

import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/// What [LateRequestFence] needs to know about a request.
///
/// @param connection the number of its connection; a connection that this node accepted later has a
///   higher one
/// @param closeConnection closes that connection after the response
/// @param retries whether the client is known to repeat a request unchanged after a retriable error
/// @param parts supplies what the request asks for. A client sends a part again on the same
///   connection only after it has read the response.
@NullMarked
public record ProducerRequest(
        long connection, Runnable closeConnection, boolean retries, Supplier<List<?>> parts) {}
