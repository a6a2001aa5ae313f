package io.moldau.log.segment;

/// Receives each batch in turn, as a scanner that is positioned on it.
@FunctionalInterface
public interface BatchVisitor {
    void visit(BatchScanner batch);
}
