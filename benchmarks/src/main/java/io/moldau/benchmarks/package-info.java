/// JMH benchmarks that compare Moldau's partition log with Apache Kafka's log classes, using the
/// same batches on one thread, and that measure the metadata quorum in isolation.
///
/// The package uses the public types of `log`, `quorum` and `kafka-storage`, and is not shipped.
/// CONTRIBUTING.md has the commands that run it.
@NullMarked
package io.moldau.benchmarks;

import org.jspecify.annotations.NullMarked;
