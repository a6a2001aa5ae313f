/// Decides the commands of cluster links. They are protobuf messages and need no codec.
@NullMarked
package io.moldau.metadata.link.command;

import org.jspecify.annotations.NullMarked;
