/// Reads the groups, the access rules and the topic settings of a link's source, and says what it
/// could not read. The synchronization and the comparison both use it.
@NullMarked
package io.moldau.broker.link.source;

import org.jspecify.annotations.NullMarked;
