/// The state of backups and restores.
@NullMarked
package io.moldau.metadata.backup;

import org.jspecify.annotations.NullMarked;
