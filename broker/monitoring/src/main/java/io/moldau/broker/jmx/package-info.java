/// Publishes a node's metrics as MBeans with Kafka's names, and to the classes of
/// `metric.reporters`.
///
/// [JmxService] exists only if [JmxUsers] finds a reader. Each `…Beans` class defines the metrics
/// of one subject in a [MetricScope]. Values are computed when they are read; a periodic tick only
/// updates rates and follows the partitions, topics and clients as they come and go.
@NullMarked
package io.moldau.broker.jmx;

import org.jspecify.annotations.NullMarked;
