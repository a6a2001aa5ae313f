/// The log keys of earlier releases, which are written beside the current ones.
@NullMarked
package io.moldau.broker.logging.compat;

import org.jspecify.annotations.NullMarked;
