/// The handlers of the admin API's routes, and [ApiDispatcher], which calls them.
///
/// A handler runs on a virtual thread and may block. It reads metadata from this node's image, and
/// sends every change as a Kafka request of the user.
@NullMarked
package io.moldau.broker.admin.resource;

import org.jspecify.annotations.NullMarked;
