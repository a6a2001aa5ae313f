/// The `moldau link` commands. They send the requests of `link.proto` to the cluster, whose nodes
/// connect to the source.
@NullMarked
package io.moldau.cli.link;

import org.jspecify.annotations.NullMarked;
