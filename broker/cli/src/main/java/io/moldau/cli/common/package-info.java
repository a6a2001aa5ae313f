/// Code shared by all commands: the base classes, the standard streams, connection and
/// authentication options, the admin endpoint client, and the mapping of exceptions to messages and
/// exit statuses.
@NullMarked
package io.moldau.cli.common;

import org.jspecify.annotations.NullMarked;
