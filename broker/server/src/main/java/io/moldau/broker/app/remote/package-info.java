/// Connects a node to the object store of tiered storage.
@NullMarked
package io.moldau.broker.app.remote;

import org.jspecify.annotations.NullMarked;
