package io.moldau.broker.api;

import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/// The base class of handlers that wrap another handler. Everything except [#handle] is delegated.
public abstract class DelegatingHandler<Q extends ApiMessage, S extends ApiMessage>
        implements RequestHandler<Q, S> {
    protected final RequestHandler<Q, S> handler;

    protected DelegatingHandler(RequestHandler<Q, S> handler) {
        this.handler = handler;
    }

    @Override
    public S errorResponse(Q request, Errors error, String message) {
        return handler.errorResponse(request, error, message);
    }

    @Override
    public ApiKeys key() {
        return handler.key();
    }

    @Override
    public short minVersion() {
        return handler.minVersion();
    }

    @Override
    public short maxVersion() {
        return handler.maxVersion();
    }

    @Override
    public boolean isAdvertised() {
        return handler.isAdvertised();
    }

    @Override
    public boolean keepsRequestBuffer() {
        return handler.keepsRequestBuffer();
    }

    @Override
    public boolean pipelines() {
        return handler.pipelines();
    }
}
