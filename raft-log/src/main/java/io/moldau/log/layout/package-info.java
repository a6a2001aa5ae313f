/// The names and small files of a log directory: partition directory names, `partition.metadata`,
/// checkpoint files, and the directories that were set aside as strays.
///
/// The classes read and write these formats without an open log.
@NullMarked
package io.moldau.log.layout;

import org.jspecify.annotations.NullMarked;
