/// Fuzzing, and `moldau chaos fuzz`. It sends malformed input to a broker's listeners, the batch
/// validator, the replication protocol, the admin API and the import. An input that triggers a new
/// behaviour is added to a persistent corpus.
///
/// The broker under test runs in this process and is reached over loopback sockets. Kafka's own
/// classes generate the valid inputs and parse the responses.
@NullMarked
package io.moldau.chaos.fuzz;

import org.jspecify.annotations.NullMarked;
