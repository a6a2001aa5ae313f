/// What the background work of backups and restores shares.
@NullMarked
package io.moldau.broker.backup.work;

import org.jspecify.annotations.NullMarked;
