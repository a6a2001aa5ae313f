package io.moldau.chaos.workload;

/// A topic that the workload produces to and consumes from.
public record LoadTopic(String name, int partitions) {}
