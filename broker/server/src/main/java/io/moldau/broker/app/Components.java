package io.moldau.broker.app;

import java.util.ArrayDeque;
import java.util.Deque;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The resources that a node has opened. They are closed in reverse order, so that none uses a
/// resource that is already closed.
final class Components implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(Components.class);

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    <T extends AutoCloseable> T add(T component) {
        opened.push(component);
        return component;
    }

    /// Closes every component. A failure is logged and does not prevent the others from closing.
    @Override
    public void close() {
        while (!opened.isEmpty()) {
            try {
                opened.pop().close();
            } catch (Exception e) {
                LOGGER.atError().setCause(e).log("failed to close a component");
            }
        }
    }
}
