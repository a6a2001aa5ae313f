/// Decides the commands of share groups, and serializes them and the stored groups.
@NullMarked
package io.moldau.metadata.share.command;

import org.jspecify.annotations.NullMarked;
