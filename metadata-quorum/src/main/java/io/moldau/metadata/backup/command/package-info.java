/// The decisions of backups and restores.
@NullMarked
package io.moldau.metadata.backup.command;

import org.jspecify.annotations.NullMarked;
