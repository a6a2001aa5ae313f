/// Serves reads from the object store through a bounded disk cache. No method blocks its caller.
package io.moldau.broker.tiering.read;
