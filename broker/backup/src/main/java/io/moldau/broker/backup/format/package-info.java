/// The keys and objects of backups. It needs no running node.
@NullMarked
package io.moldau.broker.backup.format;

import org.jspecify.annotations.NullMarked;
