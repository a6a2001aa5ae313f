/// Backups and restores on one node.
@NullMarked
package io.moldau.broker.backup;

import org.jspecify.annotations.NullMarked;
