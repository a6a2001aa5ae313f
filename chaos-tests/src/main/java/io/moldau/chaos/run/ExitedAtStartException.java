package io.moldau.chaos.run;

import org.jspecify.annotations.NullMarked;

/// A broker has exited before it served requests. The message has the end of its log.
@NullMarked
public final class ExitedAtStartException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    private final transient BrokerProcess broker;

    ExitedAtStartException(BrokerProcess broker) {
        super("broker exited with %s\n%s".formatted(broker.describeExit(), broker.logTail()));
        this.broker = broker;
    }

    public BrokerProcess broker() {
        return broker;
    }
}
