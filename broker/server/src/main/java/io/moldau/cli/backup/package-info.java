/// `moldau backup` and `moldau restore`. The commands that read backups need no cluster.
@NullMarked
package io.moldau.cli.backup;

import org.jspecify.annotations.NullMarked;
