package io.moldau.broker.net;

import io.moldau.env.MemoryAccount;
import java.util.concurrent.Executor;

/// The memory and the threads that all client connections of a node share.
///
/// @param workers decode, handle and encode large requests
record SharedResources(
        RequestMemory requests, ResponseBudget responses, Listings listings, Executor workers) {

    static SharedResources of(MemoryAccount requests, MemoryAccount responses, Executor workers) {
        return new SharedResources(
                new RequestMemory(requests),
                new ResponseBudget(responses),
                new Listings(responses.limitBytes()),
                workers);
    }
}
