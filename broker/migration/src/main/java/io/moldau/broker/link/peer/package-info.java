/// The connection to the other cluster of a pair.
package io.moldau.broker.link.peer;
