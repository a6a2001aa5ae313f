/// The work of the controller for a cluster link: copying topics, configuration, ACLs, quotas and
/// committed offsets, and running cutovers. All state is metadata, so the next controller
/// continues.
@NullMarked
package io.moldau.broker.link.sync;

import org.jspecify.annotations.NullMarked;
