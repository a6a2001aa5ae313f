/// Tests of how a broker process handles malformed input: random bytes, truncated requests and
/// frames that declare a size of gigabytes.
///
/// The package generates that input and sends it over sockets. It uses `chaos.run` to start the
/// broker, and the message classes of kafka-clients to build the valid requests that it then
/// corrupts.
package io.moldau.chaos.input;
