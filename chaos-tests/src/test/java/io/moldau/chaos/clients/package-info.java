/// Compatibility tests with widely used client libraries, each running in its own process.
///
/// The package contains one small driver program per library, the harness that starts the drivers
/// and reads their events, and the matrix of clients and compression codecs. The tests use
/// `chaos.run`, client libraries and processes. Those that need an in-process node also use the
/// broker's classes.
///
/// A driver takes the bootstrap address as an argument and reads one command per line from standard
/// input:
///
/// - `produce TOPIC CODEC FROM COUNT`: sends records FROM to FROM+COUNT-1. Record i has the key
///   `k<i % 100>` and the value `<i>|` followed by filler text. Responds with `produced COUNT`, or
///   with `cannot REASON` if the library does not support the codec.
/// - `transact TOPIC GROUP`: commits records 0 to 9 with offset 5 for partition 0 of the topic,
///   aborts records 10 to 19 with offset 9, then sends records 20 to 29 and is fenced by another
///   producer with the same transactional ID before it commits. Responds with `produced 10` if that
///   commit fails, or with `cannot REASON`.
/// - `join GROUP TOPIC,…`: joins the group and commits offsets after every poll.
/// - `leave`: closes the consumer and responds with `left`.
/// - End of input: exits.
///
/// A driver writes events to standard output as tab-separated fields, the second of which is always
/// the time in milliseconds: `assigned T-P,…` (the full current assignment), `revoked T-P,…`,
/// `record T P OFFSET KEY I`, `committed T P OFFSET`, `log LINE` and `failed REASON`.
package io.moldau.chaos.clients;
