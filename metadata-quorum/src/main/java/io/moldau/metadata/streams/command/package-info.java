/// Decides the command of streams groups, and serializes it and the stored groups.
@NullMarked
package io.moldau.metadata.streams.command;

import org.jspecify.annotations.NullMarked;
