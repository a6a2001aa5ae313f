/// Deadlines for calls that cannot be interrupted, such as those to a hung file system.
@NullMarked
package io.moldau.broker.objectstore.deadline;

import org.jspecify.annotations.NullMarked;
