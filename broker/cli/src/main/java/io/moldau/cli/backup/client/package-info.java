/// Sends the requests of `moldau backup` to a cluster.
@NullMarked
package io.moldau.cli.backup.client;

import org.jspecify.annotations.NullMarked;
