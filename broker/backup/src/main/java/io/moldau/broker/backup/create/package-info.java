/// Takes, publishes and deletes backups.
@NullMarked
package io.moldau.broker.backup.create;

import org.jspecify.annotations.NullMarked;
