/// Rewinds, which save the records of a partition from an offset on and then truncate it.
package io.moldau.broker.link.rewind;
