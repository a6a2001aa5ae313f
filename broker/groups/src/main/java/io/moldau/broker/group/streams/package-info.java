/// Streams groups (KIP-1071): the coordinator assigns the tasks of a Kafka Streams application.
///
/// A member has three sets of tasks. The assignors compute its **target**, [WarmupPlanner] derives
/// the **planned** tasks, in which a stateful task stays with its owner until the new owner has
/// restored its state, and [TaskReconciler] changes the **assigned** tasks until they equal the
/// plan.
///
/// [StreamsGroup] and the classes that it uses do no I/O and take the time as an argument.
/// [StreamsGroupEntry] saves their changes and sends the responses.
@NullMarked
package io.moldau.broker.group.streams;

import org.jspecify.annotations.NullMarked;
