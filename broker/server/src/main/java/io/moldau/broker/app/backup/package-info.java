/// Connects backups and restores to a node: its settings, requests, metrics and start.
@NullMarked
package io.moldau.broker.app.backup;

import org.jspecify.annotations.NullMarked;
