/// Handlers that describe, create and delete topics, add and reassign partitions, and elect
/// leaders.
///
/// They read the local metadata image, and submit changes as commands to the metadata quorum.
@NullMarked
package io.moldau.broker.api.topic;

import org.jspecify.annotations.NullMarked;
