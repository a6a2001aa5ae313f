/// The replicated state of cluster links. Its values and changes are the messages of `link.proto`.
@NullMarked
package io.moldau.metadata.link;

import org.jspecify.annotations.NullMarked;
