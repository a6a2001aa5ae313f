/// Restores topics and clusters.
@NullMarked
package io.moldau.broker.backup.restore;

import org.jspecify.annotations.NullMarked;
