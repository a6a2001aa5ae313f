/// How much each client may use, and how long it has to pause when that was too much.
///
/// What lives here: which quota counts for whom, and how much of it is used up on this node. What
/// it may touch: the metadata image, settings and the clock; nothing that waits or sends. Who calls
/// it: `broker.net`, for every request and every new connection, and the handlers of fetches and
/// topic changes.
///
/// Source: KIP-13, KIP-55 (users and client ids), KIP-124 (time of threads), KIP-219 (answer first,
/// then pause), KIP-599 (changes of metadata), KIP-612 (connections).
@NullMarked
package io.moldau.broker.quota;

import org.jspecify.annotations.NullMarked;
